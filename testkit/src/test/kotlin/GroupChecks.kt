package shop

import com.typesafe.config.ConfigFactory
import io.ringfence.*
import io.ringfence.api.*
import io.ringfence.internal.replica.group.LocalGroupHandle
import io.ringfence.internal.replica.inspect.Listing
import io.ringfence.internal.replica.inspect.Page
import io.ringfence.protocol.MemberChange
import io.ringfence.protocol.ReplicaId
import java.nio.file.Path
import java.time.Duration
import java.util.OptionalLong
import java.util.concurrent.CompletionStage
import org.assertj.core.api.Assertions.assertThat

val timeout: Duration = Duration.ofSeconds(60)

fun <T> CompletionStage<T>.join(): T = toCompletableFuture().join()

fun <T> CompletionStage<Outcome<T>>.done(): T = join().orElseThrow()

/** Throws the last failure unless the check passes in time. */
fun until(check: () -> Unit) {
    val end = System.nanoTime() + timeout.toNanos()
    while (System.nanoTime() - end < 0) {
        if (runCatching(check).isSuccess) return
        Thread.sleep(50)
    }
    check()
}

/** Releases follow each other on one data directory, with real nodes and PostgreSQL. */
class GroupChecks {
    private val addresses = listOf("r1", "r2").associateWith { "127.0.0.1:${TestPorts.free()}" }

    private fun <C : Any> start(root: Path, node: String, settings: String, events: Shop<*, C, *>, type: Class<C>): Node<C> {
        val log = Group.of("events", events).withVoters("r1")
        val commands = Group.of("commands", Last(type)).withVoters("r1")
        val keyed = Group.of("keyed", Keyed(events)).withPartitions(2).withVoters("r1")
        val config = ConfigFactory.parseString("ringfence { inspector = on, leader.batch-entries = 1, $settings }")
        val setup = ReplicaSetup.of(log, root.resolve(node)).withGroup(commands)
        val host = (if (node == "r1") setup.withGroup(keyed) else setup)
            .withOverrides(config.withFallback(TestSettings.QUICK_CLUSTER).withFallback(TestSettings.REPLICA))
            .withNode(node, addresses[node]).withSeeds(addresses["r1"]).withoutShutdownHook().start()
        return Node(host, host.group(log).handle().join(), host.group(commands).handle().join()) {
            host.partitioned(keyed)
        }
    }

    private class Node<C>(
        val host: ReplicaHost<C, String>, val events: GroupHandle<C, String>, val commands: GroupHandle<C, String>,
        val keyed: () -> HostedPartitions<C, String>,
    ) : AutoCloseable by host

    private fun GroupHandle<*, *>.list(kind: Listing.Kind, path: String) =
        LocalGroupHandle.of(this).inspector().get().read(Listing(kind, path), Page("", OptionalLong.empty(), 50, 0)).join().toString()

    private fun GroupHandle<*, *>.storeSnapshot() {
        val at = snapshot(timeout).done()
        until { assertThat(status().join().snapshot()).isEqualTo(at) }
    }

    fun dataKeepsItsMeaningThroughThreeReleases(root: Path) {
        start(root, "r1", "", First.Machine(), First.Grown::class.java).use {
            until { it.events.query(First.Grown("?"), timeout).done() }
            it.events.submit(First.Grown("stored", 0), timeout).done()
            it.events.storeSnapshot()
            it.events.submit(First.Grown("logged", 0), timeout).done()
            until { it.keyed().submit(First.Grown("keyed", 0), timeout).done() }
        }
        val any = Second.Grown("?")
        val keyed = "id=keyed, size=0, channel=web, limit=5"
        var state = "State(orders={" +
            "Sku(code=stored)=Grown(id=stored, size=0, channel=web, limit=5), " +
            "Sku(code=logged)=Grown(id=logged, size=0, channel=web, limit=5)}, most=9)"
        start(root, "r1", "activation = manual", Second.Machine(), Second.Grown::class.java).use {
            until { assertThat(it.events.query(any, timeout).done()).isEqualTo(state) }
            for (group in listOf(it.events, it.commands)) {
                until { group.query(any, timeout).done() }
                group.submit(Second.Grown("same"), timeout).done()
                val early = group.submit(Second.Grown("zero", limit = 0), timeout).join()
                assertThat((early as Outcome.Rejected).rejection().reason()).contains("Grown.limit")
            }
            it.events.storeSnapshot()
            it.events.activate(timeout).done()
            until { assertThat(it.keyed().query(any, Consistency.LINEARIZABLE, timeout).done()).contains(keyed) }
            it.keyed().submit(Second.Grown("same"), timeout).done()
            it.keyed().activate(timeout).done()
            it.events.submit(Second.Grown("zero", limit = 0), timeout).done()
            assertThat(it.events.list(Listing.Kind.STATE, "/orders")).contains("\"path\":\"/orders/zero\"")
            assertThat(it.events.list(Listing.Kind.STATE, "/orders/same")).contains("web")
            state = it.events.query(any, timeout).done()
            assertThat(state).contains("id=same, size=5, channel=web, limit=5", "id=zero, size=5, channel=web, limit=0")
        }
        start(root, "r1", "", Third.Machine(), Third.Grown::class.java).use {
            until { assertThat(it.events.query(Third.Grown("?"), timeout).done()).isEqualTo(state) }
            until { assertThat(it.keyed().query(Third.Grown("?"), Consistency.LINEARIZABLE, timeout).done()).contains(keyed) }
            // It gets the log entry by entry, so it applies the first ones before it knows their defaults.
            start(root, "r2", "reader = on", Third.Machine(), Third.Grown::class.java).use { reader ->
                until { it.events.change(MemberChange.Add(sortedSetOf(ReplicaId.of("r2"))), timeout).done() }
                val orders = it.events.list(Listing.Kind.STATE, "/orders").substringAfter("items").substringBefore("]")
                until { assertThat(reader.events.list(Listing.Kind.STATE, "/orders")).contains(orders) }
            }
        }
    }
}
