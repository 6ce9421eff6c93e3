// JDBC behind HikariCP. The load and the journal are as in lanes.py.
import com.zaxxer.hikari.HikariDataSource;

public class Hikari {
    static final java.util.Map<String, String> env = System.getenv();
    static final HikariDataSource pool = new HikariDataSource();

    static void journal(String what, int lane, int number, Object text) {
        System.out.println(System.currentTimeMillis() + " " + what + " " + lane + " " + number + " " + text.toString().replaceAll("\\s+", " "));
    }

    static void loop(int lane) {
        for (int number = 0; ; number++) {
            journal("begin", lane, number, "");
            try (var connection = pool.getConnection(); var first = connection.prepareStatement(env.get("SQL"));
                 var work = connection.createStatement()) {
                connection.setAutoCommit(false);
                first.setString(1, env.get("NAME") + "-" + lane + "-" + number);
                first.execute();
                journal("inside", lane, number, "");
                work.execute(env.get("WORK"));
                connection.commit();
                journal("ok", lane, number, "");
            } catch (Exception error) {
                journal("error", lane, number, error);
            }
            java.util.concurrent.locks.LockSupport.parkNanos(1000000 * (lane < 3 ? 110 + lane * 15 : 4000 - System.currentTimeMillis() % 4000));
        }
    }

    public static void main(String[] arguments) {
        boolean pgsql = env.get("KIND").equals("pgsql");
        String hosts = (env.get("HOST") + ",").replace(",", ":" + env.get("PORT") + ",").replaceAll(",$", "");
        String url = (pgsql ? "jdbc:postgresql://" : "jdbc:mariadb://") + hosts + "/app?user=app&password=app";
        if (hosts.contains(","))
            url += "&targetServerType=primary";
        if (env.get("VARIANT").equals("timeouts")) {
            url += pgsql ? "&connectTimeout=2&socketTimeout=5" : "&connectTimeout=2000&socketTimeout=5000";
            pool.setValidationTimeout(1000);
        }
        if (env.get("VARIANT").equals("checked"))
            System.setProperty("com.zaxxer.hikari.aliveBypassWindowMs", "0");
        pool.setJdbcUrl(url);
        java.util.stream.IntStream.range(0, 6).forEach(lane -> new Thread(() -> loop(lane)).start());
    }
}
