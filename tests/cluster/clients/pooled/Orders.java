// JDBC with its defaults. orders.py has the arguments, the load and the journal.
import java.sql.Connection;
import java.sql.DriverManager;

public class Orders {
    static final int LANES = 4;

    static void order(Connection connection, String id, boolean commits) throws Exception {
        try (var insert = connection.prepareStatement("INSERT INTO pooled VALUES (?)");
             var count = connection.prepareStatement("SELECT count(*) FROM pooled WHERE id = ?")) {
            insert.setString(1, id);
            insert.execute();
            count.setString(1, id);
            count.execute();
        }
        if (commits) connection.commit(); else connection.rollback();
    }

    static void work(String url, String name, int lane, long pauseMs) {
        Connection connection = null;
        for (int number = lane; ; number++) {
            String id = name + "-" + lane + "-" + number;
            boolean commits = number % LANES != 0;
            try {
                Thread.sleep(pauseMs);
                if (connection == null) {
                    connection = DriverManager.getConnection(url);
                    connection.setAutoCommit(false);
                }
                order(connection, id, commits);
                System.out.println((commits ? "ok " : "undone ") + id + " " + System.nanoTime() / 1000000);
            } catch (Exception error) {
                System.out.println("error " + id + " " + System.nanoTime() / 1000000 + " " + error.toString().replaceAll("\\s+", " "));
                try {
                    connection.rollback();
                } catch (Exception broken) {
                    connection = null;
                }
            }
        }
    }

    public static void main(String[] words) {
        String url = "jdbc:postgresql://" + words[1] + "/app?user=app&password=app" + (words.length > 3 ? "&" + words[3] : "");
        for (int lane = 0; lane < LANES; lane++) {
            int own = lane;
            new Thread(() -> work(url, words[0], own, Long.parseLong(words[2]))).start();
        }
    }
}
