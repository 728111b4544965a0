package shop

import io.ringfence.*
import io.ringfence.api.*
import io.ringfence.entity.Entity
import io.ringfence.internal.replica.entity.EntityMachine
import io.ringfence.outbox.*
import io.ringfence.protocol.internal.TypeShape
import io.ringfence.protocol.internal.types.TypeComparison
import io.ringfence.table.StateTable
import io.ringfence.testkit.*
import java.nio.file.Path
import java.time.Duration
import java.util.Optional
import org.assertj.core.api.Assertions.assertThat
import org.postgresql.ds.PGSimpleDataSource

/** Entities as a user of Kotlin writes, tests and calls them. */
class EntityChecks {
    fun theTestkitRunsThem() {
        val run = MachineRun.entities(Seat(), Cart())
        assertThat(run.submit(Seat::class.java, Seat.Hold("A1", "bob"))).isSameAs(Seat.Ok)
        run.advance(Duration.ofMinutes(1))
        assertThat(run.submit(Seat::class.java, Seat.Buy("A1"))).isEqualTo(Seat.Refused(Seat.Free))
        run.submit(Seat::class.java, Seat.Hold("A1", "ann"))
        run.submit(Seat::class.java, Seat.Buy("A1"))
        run.deliver(EntityOutbox.each("sales", Seat.Sold::class.java) { seat, _ -> Optional.of(AddItem("all", seat)) })
        run.deliverAll()
        assertThat(run.state(Cart::class.java, "ann").items).containsExactly("A1")
        assertThat(run.submit(Cart::class.java, Abandon("ann"))).isSameAs(Unit)
        assertThat(run.states(Cart::class.java).keys).containsExactly("all")
        assertThat(run.scan(Cart::class.java, "a", "", 10).getValue("all").items).containsExactly("A1")
    }

    fun aTableInfersItsState() {
        val sizes = mutableMapOf<String, Int>()
        val table = StateTable.of("carts", Cart::class.java, PGSimpleDataSource())
            .withHistory(Duration.ofDays(90))
            .withHandler { _, key, state -> sizes[key] = state.map { it.items.size }.orElse(0) }
        assertThat(table.name()).isEqualTo("carts")
    }

    fun aHandlerWithoutACommandNeedsNoTypeArgument() {
        val run = MachineRun.entities(Seat(), Cart())
        val handled = mutableListOf<String>()
        val handlers = listOf(
            EntityOutbox.each("sales", Seat.Sold::class.java) { seat, _ -> handled += seat; Optional.empty() },
            EntityOutbox.each("sales", Seat.Sold::class.java, DeliveryPolicy.DEFAULT) { seat, _ -> handled += seat; Optional.empty() },
            EntityOutbox.each("sales", Seat.Sold::class.java, object : EntityOutbox.Handler<Seat.Sold> {
                override fun handle(key: String, next: Published<Seat.Sold>): Optional<*> {
                    handled += key
                    return Optional.empty<Any>()
                }
            }),
        )
        for ((number, handler) in handlers.withIndex()) {
            run.submit(Seat::class.java, Seat.Hold("A$number", "ann"))
            run.submit(Seat::class.java, Seat.Buy("A$number"))
            run.deliver(handler)
        }
        assertThat(handled).containsExactly("A0", "A1", "A2")
    }

    fun batchHandlersNeedNoTypeArgument() {
        val run = MachineRun.entities(Seat(), Cart())
        val handled = mutableListOf<String>()
        val sales = EntityOutbox.batches("sales", Seat.Sold::class.java) { batch -> batch.mapTo(handled) { it.entityKey() } }
        val rows = EntityOutbox.jdbcBatches("rows", Seat.Sold::class.java, PGSimpleDataSource()) { sql, batch -> sql.nativeSQL(batch[0].key()) }
        run.submit(Seat::class.java, Seat.Hold("A1", "ann"))
        run.submit(Seat::class.java, Seat.Buy("A1"))
        run.deliver(sales)
        assertThat(handled).containsExactly("A1")
        assertThat(rows.fromOldest().name()).isEqualTo("rows")
    }

    fun theTestkitChecksThem() {
        MachineCheck.ofEntities(::Seat, ::Cart)
            .commands { random ->
                val seat = "A${random.nextInt(20)}"
                if (random.nextBoolean()) Seat.Hold(seat, "ann") else Seat.Buy(seat)
            }
            .invariant { all ->
                val sold = all.states(Seat::class.java).filterValues { it is Seat.Sold }
                all.state(Cart::class.java, "ann").items.toSet() == sold.keys
            }
            .requireAllKinds(Abandon::class.java).seeds(1).run()
    }

    fun aHistoryKeepsTheDefaultOfAnAddedField(folder: Path) {
        for (release in listOf(Card.First(), Card.Second(), Card.Third())) {
            val check = MachineCheck.ofEntities({ release }).commands { random -> Limit("a", random.nextInt(8)) }
            Histories.writing(check, folder).seeds(1).run()
        }
        assertThat(folder.resolve("entities-values.jsonl")).content()
            .contains("""{"channel":"web","limit":0,"size":0}""")
    }

    abstract class Audit<R : Any> : Entity<Int, Abandon, Int, R> {
        override fun name() = "audit"
        override fun key(command: Abandon) = command.cart
        override fun empty() = 0
        override fun decide(state: Int, context: Context, command: Abandon): Decision<Int, R> = error("not called")
        override fun apply(state: Int, event: Int) = event
    }

    fun aDefaultOutlivesItsUseInTheKindThatAddedIt() {
        var shape = TypeShape.NONE
        fun release(vararg kinds: Entity<*, *, *, *>): EntityMachine {
            val machine = EntityMachine.of(kinds.toList())
            shape = TypeComparison.activated(machine.types().shape(), shape)
            val missing = machine.types().missingFields(shape)
            return machine.with { missing }
        }
        fun EntityMachine.idle() = kinds().named("card").state("card/a", """{"size":1}""".toByteArray())
        release(object : Audit<Card.One>() {})
        release(object : Audit<Card.Two>() {})
        assertThat(release(object : Audit<Card.Two>() {}, Card.Second()).idle()).isEqualTo(Card.Two(1, 5))
        assertThat(release(object : Audit<String>() {}, Card.Second()).idle()).isEqualTo(Card.Two(1, 5))
    }

    fun anIdleEntityKeepsItsMeaningForClientsOfThreeReleases(root: Path) {
        val address = "127.0.0.1:${TestPorts.free()}"
        fun start(card: Card<*>, seat: Seat = Seat()) =
            ReplicaSetup.of(Group.of("shop", card, seat, Cart()).withVoters("r1"), root)
                .withOverrides(TestSettings.QUICK_CLUSTER.withFallback(TestSettings.REPLICA))
                .withNode("r1", address).withSeeds(address).withoutShutdownHook().start()

        start(Card.First()).use { host ->
            host.entities(Card.First::class.java).submit(Limit("idle", 0), timeout).done()
            val seats = host.entities(Seat::class.java)
            assertThat(seats.submitAndAwait(Seat.Hold("A1", "bob", 0), timeout) { it is Seat.Free }.done()).isSameAs(Seat.Free)
            assertThat(seats.submit(Seat.Hold("A1", "ann", 3600), timeout).done()).isSameAs(Seat.Ok)
            seats.submit(Seat.Buy("A1"), timeout).done()
            val cart = host.entities(Cart::class.java).await("ann", timeout) { it.items.isNotEmpty() }.done()
            assertThat(cart.items).containsExactly("A1")
        }
        start(Card.Second()).use { host ->
            val cards = host.entities(Card.Second::class.java)
            assertThat(cards.submitAndAwait(Limit("zero", 0), timeout) { true }.done()).isEqualTo(Card.Two(0, 0))
            assertThat(cards.state("idle", timeout).done()).isEqualTo(Card.Two(0, 5, "web"))
        }
        start(Card.Third()).use { host ->
            val cards = host.entities(Card.Third::class.java)
            assertThat(cards.submitAndAwait(Limit("five", 5), timeout) { true }.done()).isEqualTo(Card.Three(5, 5))
            assertThat(cards.state("zero", timeout).done()).isEqualTo(Card.Three(0, 0, "web"))
            fun <S : Any> idleFor(release: Card<S>) =
                RingfenceClient.get(host.system()).entities("shop", release).state("idle", timeout).done()
            assertThat(idleFor(Card.Third())).isEqualTo(Card.Three(0, 5, "web"))
            assertThat(idleFor(Card.First())).isEqualTo(Card.One(0))
        }
        start(Card.Third(), object : Seat() { override fun key(command: Command) = command.seat.lowercase() }).use { host ->
            until { assertThat(host.readiness().join().reason()).contains("The key of a command cannot change") }
        }
    }
}
