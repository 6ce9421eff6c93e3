#include "tools/order/order_wire.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "agents/common/paths.h"
#include "lib/mem.h"

enum { KEY_BYTES = 32, NONCE_BYTES = 12, TAG_BYTES = 16 };
enum { HEAD_BYTES = NONCE_BYTES + TAG_BYTES };

void order_wire_add(struct order_message *message, const char *const *texts)
{
    for (; *texts != NULL; texts++)
        buf_bytes(&message->texts, *texts, strlen(*texts) + 1);
}

const char *order_wire_next(struct order_message *message)
{
    if (message->at >= message->texts.len)
        return "";
    const char *text = (const char *)message->texts.data + message->at;

    message->at += strlen(text) + 1;
    return text;
}

/*
 * The key comes from Corosync's key, not from cluster_secret, which the
 * servers' users and backups have. Corosync's key is the message of the HMAC,
 * not its key, because HMAC replaces a long key by its checksum, which people
 * may print.
 */
static bool derive_key(uint8_t key[KEY_BYTES])
{
    static const uint8_t purpose[] = "hotwarm.order.1";
    uint8_t secret[128];
    const int fd = open(paths_corosync_key(), O_RDONLY | O_CLOEXEC);
    const bool good = fd >= 0 &&
                      read(fd, secret, sizeof secret) == sizeof secret &&
                      HMAC(EVP_sha256(), purpose, sizeof purpose, secret,
                           sizeof secret, key, NULL) != NULL;

    if (fd >= 0)
        close(fd);
    explicit_bzero(secret, sizeof secret);
    return good;
}

bool order_wire_has_key(void)
{
    return derive_key((uint8_t[KEY_BYTES]){0});
}

/* In place. `box` has the nonce, the tag, and `len` further bytes. */
static bool run_cipher(uint8_t *box, int len, const char *place, bool seals)
{
    EVP_CIPHER_CTX *cipher = EVP_CIPHER_CTX_new();
    uint8_t key[KEY_BYTES], *tag = box + NONCE_BYTES, *data = box + HEAD_BYTES;
    int done;
    const bool good =
        cipher != NULL && derive_key(key) &&
        EVP_CipherInit_ex(cipher, EVP_aes_256_gcm(), NULL, key, box, seals) ==
            1 &&
        EVP_CipherUpdate(cipher, NULL, &done, (const uint8_t *)place,
                         (int)strlen(place)) == 1 &&
        EVP_CipherUpdate(cipher, data, &done, data, len) == 1 &&
        (seals || EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_GCM_SET_TAG, TAG_BYTES,
                                      tag) == 1) &&
        EVP_CipherFinal_ex(cipher, data, &done) == 1 &&
        (!seals || EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_GCM_GET_TAG, TAG_BYTES,
                                       tag) == 1);

    EVP_CIPHER_CTX_free(cipher);
    explicit_bzero(key, sizeof key);
    return good;
}

char *order_wire_seal(struct order_message *message, const char *place)
{
    const int len = (int)message->texts.len;
    char *sealed = mem_calloc(HEAD_BYTES + message->texts.len, 2);
    struct buf box = {0};

    if (getentropy(buf_extend(&box, HEAD_BYTES), HEAD_BYTES) != 0)
        abort();
    buf_bytes(&box, message->texts.data, message->texts.len);
    if (run_cipher(box.data, len, place, true))
        EVP_EncodeBlock((uint8_t *)sealed, box.data, HEAD_BYTES + len);
    buf_free(&box);
    buf_free(&message->texts);
    return sealed;
}

bool order_wire_open(struct order_message *message, const char *place,
                     const char *sealed)
{
    const size_t size = strlen(sealed), padding = size - strcspn(sealed, "=");
    uint8_t *box = mem_calloc(size + 1, 1);
    const int len = EVP_DecodeBlock(box, (const uint8_t *)sealed, (int)size) -
                    (int)padding - HEAD_BYTES;
    const bool good = len > 0 && run_cipher(box, len, place, false);

    *message = (struct order_message){0};
    if (good)
        buf_bytes(&message->texts, box + HEAD_BYTES, (size_t)len);
    free(box);
    return good;
}

void order_wire_new_id(char id[ORDER_ID_BYTES])
{
    if (getentropy(id, ORDER_ID_BYTES) != 0)
        abort();
    for (size_t i = 0; i < ORDER_ID_BYTES; i++)
        id[i] = "0123456789abcdef"[id[i] & 15];
    id[ORDER_ID_BYTES - 1] = '\0';
}
