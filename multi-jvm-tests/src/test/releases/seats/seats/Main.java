package seats;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.ReplicaSetup;
import io.ringfence.http.OperatorHttp;
import java.io.IOException;
import java.nio.file.Path;

/** A node of the first release. */
public final class Main {
    private Main() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Config settings = ConfigFactory.load().getConfig("seats");
        var group = Group.of("seats", new Seats()).withVoters("r1", "r2", "r3");
        var host = ReplicaSetup.of(group, Path.of(settings.getString("directory"))).start();
        var operators = OperatorHttp.start(host, "127.0.0.1", settings.getInt("operator-port"));
        new Web(host.group(group), operators.port()).listen(settings.getInt("port"));
    }
}
