package io.ringfence.api.coordination;

import com.typesafe.config.ConfigFactory;
import io.ringfence.Disk;
import io.ringfence.Group;
import io.ringfence.GroupNode;
import io.ringfence.TestMember;
import io.ringfence.TestSettings;
import io.ringfence.machines.Suite;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;

/** A node with a replica of a group that has leases. */
final class LeaseNode extends GroupNode<SuiteCommand, SuiteReply> {
    /** The settings override the common ones. */
    LeaseNode(String replica, Disk disk, String settings, String... voters) {
        super(
                config("registry", replica, disk, ConfigFactory.parseString(settings)),
                Group.of("registry", Suite.machine()).withVoters(voters));
    }

    /** Starts the only node of a cluster and its group. */
    static LeaseNode alone(Disk disk, String settings) {
        LeaseNode node = new LeaseNode("r1", disk, settings, "r1");
        node.join(node);
        return node;
    }

    /** Starts a service without a replica, whose termination is a crash. */
    static TestMember service(String settings) {
        String crashes = "akka.coordinated-shutdown.run-by-actor-system-terminate = off\n";
        return new TestMember(
                ConfigFactory.parseString(crashes + settings)
                        .withFallback(TestSettings.service("service")));
    }
}
