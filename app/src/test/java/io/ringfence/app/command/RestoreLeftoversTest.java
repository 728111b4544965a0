package io.ringfence.app.command;

import static io.ringfence.app.command.RestoreScene.assertFilled;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.Group;
import io.ringfence.ReadModel;
import io.ringfence.ReplicaSetup;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.entities.Shop;
import io.ringfence.machines.AtomicCounter;
import io.ringfence.persistence.Database;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/** With an external database, the partitions of an old and of a restored group never mix. */
@Tag("ci")
class RestoreLeftoversTest {
    @TempDir Path root;

    private final Group<?, ?, ?> shop = Shop.group();
    private ReadModel server;
    private RestoreScene scene;
    private List<String> voters;

    @BeforeEach
    void startTheServer() throws InterruptedException {
        server = new ReadModel(root.resolve("server"));
    }

    @AfterEach
    void stopAll() {
        scene.close();
        server.close();
    }

    @Test
    void threeNodesChangeTheirNumberInTheSameDatabasesByThePrintedAdvice() throws Exception {
        fillAndFreeze(3, "r1", "r2", "r3");

        for (String node : List.of("r1", "r2")) {
            String refusal = restore(Exit.REJECTED, node("new", node, 2), 2);
            assertThat(refusal).contains("the replicas of shop-0, shop-1, shop-2, shop.");
            scene.follow(refusal, node("new", node, 2));
            restore(Exit.OK, node("new", node, 2), 2);
        }
        String leftOut = scene.refused(node("new", "r3", 2));
        assertThat(leftOut).contains("its data has 3 partitions", "this one was left out");
        scene.follow(leftOut, node("new", "r3", 2));
        restore(Exit.OK, node("new", "r3", 2), 2);

        for (String node : voters) scene.start(node("new", node, 2));
        assertFilled(scene.host("r3"), shop(2), 1);
    }

    @Test
    void noOtherDirectoryStartsWithThePartitionsOfADatabase() throws Exception {
        fillAndFreeze(1, "r1");
        assertThat(restore(Exit.REJECTED, withSchema("other", node("old", "r1", 2)), 2))
                .contains("shop-0 has entities of an earlier group", "a new data directory");
        scene.offline(Exit.OK, node("old", "r1", 1), "empty-replica", "--group=shop", "--yes");

        assertThat(scene.refused(node("new", "r1", 2))).contains("its database has shop-0, but");
        scene.follow(restore(Exit.REJECTED, node("new", "r1", 2), 2), node("new", "r1", 2));
        restore(Exit.OK, node("new", "r1", 2), 2);

        assertThat(scene.refused(node("old", "r1", 1)))
                .contains("its database has shop-0, shop-1", "restored with another directory");
        scene.start(RestoreScene.with("ringfence.join = on", node("another", "r1", 1)));
        scene.awaitUnready("r1", "its database has shop-0, shop-1");
        scene.stopAll();

        restore(Exit.OK, node("new", "r1", 2), 2);
        assertFilled(scene.start(node("new", "r1", 2)), shop(2), 1);
    }

    /** The chunks of the snapshot are written before the journal that names them. */
    @Test
    void anInterruptedRestoreStartsNoEmptyGroup() throws Exception {
        voters = List.of("r1");
        scene = new RestoreScene(root, "r1");
        var counter = Group.of("counter", AtomicCounter.machine()).withVoters(voters);
        scene.start(withSchema("old", scene.setup("old", "r1", counter)));
        scene.backUp("counter", "saved");
        scene.stopAll();
        ReplicaSetup<?, ?> node = withSchema("later", scene.setup("new", "r1", counter));
        scene.offline(Exit.OK, node, "restore", scene.path("saved"), "--group=counter");
        // Only the event remains that any start of an empty replica writes.
        server.execute("DELETE FROM later.event_journal WHERE sequence_number > 1");
        server.execute("DELETE FROM later.snapshot");

        scene.start(node);

        scene.awaitUnready("r1", "was restored from a backup, but has no data");
    }

    private void fillAndFreeze(int partitions, String... nodes) throws InterruptedException {
        voters = List.of(nodes);
        scene = new RestoreScene(root, nodes);
        for (String node : nodes) scene.start(node("old", node, partitions));
        scene.fill(shop(partitions), 1);
        scene.backUp("shop", "frozen", "--freeze");
        scene.stopAll();
    }

    private Group<?, ?, ?> shop(int partitions) {
        return shop.withPartitions(partitions).withVoters(voters);
    }

    /** Each node has one schema, whatever its data directory is. */
    private ReplicaSetup<?, ?> node(String generation, String node, int partitions) {
        return withSchema(node, scene.setup(generation, node, shop(partitions)));
    }

    private ReplicaSetup<?, ?> withSchema(String schema, ReplicaSetup<?, ?> setup) {
        server.execute("CREATE SCHEMA IF NOT EXISTS " + schema);
        PGSimpleDataSource source = (PGSimpleDataSource) server.source();
        String url =
                "jdbc:postgresql://127.0.0.1:%d/%s?currentSchema=%s"
                        .formatted(source.getPortNumbers()[0], source.getDatabaseName(), schema);
        return setup.withDatabase(new Database(url, source.getUser(), source.getPassword()));
    }

    private String restore(int exit, ReplicaSetup<?, ?> node, int partitions) {
        return scene.offline(
                exit, node, "restore", scene.path("frozen"), "--partitions=" + partitions);
    }
}
