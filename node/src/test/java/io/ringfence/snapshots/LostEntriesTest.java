package io.ringfence.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.TestNode;
import io.ringfence.protocol.EntryId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A replica's disk is restored from an old copy, so that the group loses committed entries. */
class LostEntriesTest {
    private static final Config NO_SNAPSHOTS =
            ConfigFactory.parseString("ringfence.snapshots { every-entries = 0, every-size = 0 }");

    private final List<TestNode> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        TestNode.closeAll(nodes);
        nodes.clear();
    }

    private TestNode start(String replica, Disk disk) {
        TestNode node =
                TestNode.start(replica, disk, new Counter(), NO_SNAPSHOTS, "r1", "r2", "r3");
        nodes.add(node);
        return node.join(nodes.get(0));
    }

    @Test
    @DisplayName("A replica that returns with fifty lost commits keeps them, and reports the loss")
    void aReplicaKeepsCommittedEntriesThatTheGroupLost() {
        Disk first = Disk.empty();
        Disk second = Disk.empty();
        Disk third = Disk.empty();
        TestNode r1 = start("r1", first);
        start("r2", second);
        TestNode r3 = start("r3", third);
        assertThat(r1.done("1")).isEqualTo(1);
        r1.awaitCaughtUp();
        r3.close();
        nodes.remove(r3);
        Disk old = second.copy();
        for (int i = 2; i <= 51; i++) assertThat(r1.done("1")).isEqualTo(i);
        EntryId last = r1.status().last();
        stop();

        TestNode r2 = start("r2", old);
        start("r3", third);
        assertThat(r2.done("1")).isEqualTo(2);

        TestNode back = start("r1", first);
        back.await(() -> assertThat(back.status().role()).isEqualTo("quarantined"));
        for (int i = 3; i <= 23; i++) assertThat(r2.done("1")).isEqualTo(i);
        assertThat(back.status().last()).isEqualTo(last);
        assertThat(back.status().quarantine().orElseThrow())
                .contains("the group lost the entries from", "and r1 still has them");
    }
}
