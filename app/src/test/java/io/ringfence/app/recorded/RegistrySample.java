package io.ringfence.app.recorded;

import static io.ringfence.app.recorded.Nodes.TIMEOUT;
import static io.ringfence.app.recorded.Nodes.done;

import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.ReplicaHost;
import io.ringfence.api.Consistency;
import io.ringfence.machines.EphemeralCommand;
import io.ringfence.machines.LeaseCommand;
import io.ringfence.machines.LeaseReply;
import io.ringfence.machines.RegistryCommand;
import io.ringfence.machines.RegistryCommand.Condition;
import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.machines.RegistryReply;
import io.ringfence.machines.Suite;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import io.ringfence.machines.TimestampCommand;
import io.ringfence.machines.Transaction;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Payload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** The built-in state machine: keys, leases, timestamps and transactions. */
final class RegistrySample extends PlainSample<SuiteCommand, SuiteReply> {
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
    private static final String NUMBERED = "numbered/";

    RegistrySample() {
        super(Group.of("registry", Suite.machine()));
    }

    @Override
    public void record(ReplicaHost<?, ?> host, int round) {
        for (String key : List.of("same", "gone", "k\u00e9y/" + round)) {
            write(host, put(key, round));
        }
        write(host, new RegistryCommand.Delete("gone", Condition.NONE));
        write(host, new Put("same", Payload.EMPTY, new Condition.IfAbsent()));
        write(host, new TimestampCommand.Take(3));
        var acquire = new LeaseCommand.Acquire("lease/" + round, "holder " + round, DAY_MILLIS);
        EntryId token = ((LeaseReply.Granted) Nodes.result(write(host, acquire))).token();
        write(
                host,
                new EphemeralCommand.PutEphemeral(
                        put("leased/" + round, round), acquire.name(), token));
        if (round == 1) write(host, new LeaseCommand.Release(acquire.name(), token));
        write(
                host,
                new Transaction(List.of(), List.of(put("a", round), put("b", round)), List.of()));
        done(handle(host).closeSession(done(handle(host).openSession(TIMEOUT)).id(), TIMEOUT));
        done(handle(host).change(MemberChange.add("r4"), TIMEOUT));
        done(handle(host).change(MemberChange.remove("r4"), TIMEOUT));
    }

    private static Put put(String key, int number) {
        return new Put(key, Payload.utf8(key + " is " + number), Condition.NONE);
    }

    @Override
    SuiteCommand numbered(int number) {
        return put(NUMBERED + number, number);
    }

    @Override
    public List<String> read(ReplicaHost<?, ?> host, Consistency consistency) {
        GroupHandle<SuiteCommand, SuiteReply> handle = handle(host);
        List<String> lines = new ArrayList<>();
        var all = new RegistryCommand.ListKeys("", "", 100);
        for (var item :
                ((RegistryReply.Listing) done(handle.query(all, consistency, TIMEOUT))).items()) {
            var get = new RegistryCommand.Get(item.key());
            var value = (RegistryReply.Value) done(handle.query(get, consistency, TIMEOUT));
            // These keys are written during the visit, so their versions vary.
            String version =
                    item.key().startsWith(NUMBERED) ? "" : " at " + value.version().value();
            lines.add(item.key() + " = " + value.bytes().utf8() + version);
        }
        for (int round = 0; round < 3; round++) {
            var check = new LeaseCommand.Check("lease/" + round, EntryId.of(1, 1));
            lines.add(check.name() + " " + show(done(handle.submit(check, TIMEOUT))));
        }
        return lines;
    }

    @Override
    String show(SuiteReply reply) {
        return HexFormat.of().formatHex(Suite.codec().encodeReply(reply));
    }
}
