package shop

import com.fasterxml.jackson.annotation.JsonProperty
import io.ringfence.api.*
import io.ringfence.testkit.EventSourcedSource
import io.ringfence.testkit.MachineCheck
import java.util.function.Function
import java.util.random.RandomGenerator
import kotlin.properties.Delegates
import kotlin.time.Duration
import kotlin.time.Duration.Companion.seconds
import kotlinx.collections.immutable.*
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatIllegalArgumentException
import org.assertj.core.api.Assertions.assertThatThrownBy

inline fun <reified T : Any> json(value: T) = String(JsonCodec.events(T::class.java).encode(value))

inline fun <reified T : Any> read(json: String): T =
    JsonCodec.events(T::class.java).decode(json.toByteArray())

inline fun <reified T : Any> comesBack(value: T, expected: String) {
    assertThat(json(value)).isEqualTo(expected)
    assertThat(read<T>(expected)).isEqualTo(value)
    assertThat(json(read<T>(expected))).isEqualTo(expected)
}

inline fun <reified T : Any> rejects(json: String, vararg words: String) {
    assertThatIllegalArgumentException().isThrownBy { read<T>(json) }.withMessageContainingAll(*words)
}

@JvmInline value class Sku(val code: String) { init { require(code.isNotEmpty()) { "no code" } } }
@JvmInline value class Pieces(val count: Int)
@JvmInline value class Remark(val text: String?)

/** What the codecs do outside a group. */
class ValueChecks {
    data class Grown(val id: String, val channel: String = "web", val limit: Int = 5)
    data class Checked(val id: String) { init { require(id.startsWith("o-")) { "no order" } } }
    data class AllDefaults(val limit: Int = 5, val note: String? = "x", val used: Long = 0)
    data class Body(val id: String) { var count = 5; var label = "new"; lateinit var late: String }
    class Derived(val a: Int, b: Int) { val sum = a + b }
    data class Renamed(@field:JsonProperty("n") val name: String, var isOpen: Boolean)
    @JvmRecord data class Rec(val id: String, val channel: String = "web", val limit: Int = 5)
    data class Values(
        val sku: Sku, val pieces: Pieces, val maybe: Pieces?, val remark: Remark,
        val stock: Map<Sku, Pieces>, val big: UInt, val all: List<ULong>, val wait: Duration)
    data class Box<out T>(val content: T)
    enum class Size { SMALL, LARGE }
    sealed interface Kind {
        data object None : Kind
        @JvmInline value class Named(val name: String) : Kind
        data class Boxed(val box: Box<Kind>, val pair: Pair<Size, Long>) : Kind
    }
    sealed class Paid(val cents: Long) { class Cash(cents: Long, val note: String) : Paid(cents) }

    /** Each text is what the last release wrote. */
    fun theJsonOfExistingTypesStays() {
        comesBack(Grown("a", "app", 0), """{"channel":"app","id":"a"}""")
        comesBack(Grown("a"), """{"channel":"web","id":"a","limit":5}""")
        comesBack(AllDefaults(), """{"limit":5,"note":"x"}""")
        comesBack(AllDefaults(0, null, 0), """{"limit":0,"note":null}""")
        comesBack(Renamed("a", true), """{"isOpen":true,"n":"a"}""")
        comesBack(Rec("a", "app", 0), """{"channel":"app","id":"a"}""")
        comesBack(Sku("tea"), """{"code":"tea"}""")
        comesBack(
            Values(Sku("tea"), Pieces(2), Pieces(0), Remark(null), mapOf(Sku("b") to Pieces(1)),
                UInt.MAX_VALUE, listOf(3u), 1.seconds),
            """{"all":[{"data":3}],"big":-1,"maybe":{},"pieces":2,"sku":"tea",""" +
                """"stock":{"{\"code\":\"b\"}":{"count":1}},"wait":2000000000}""")
        comesBack<Kind>(Kind.Named("a"), """{"Named":{"name":"a"}}""")
        comesBack<Kind>(
            Kind.Boxed(Box(Kind.None), Size.LARGE to 1L),
            """{"Boxed":{"box":{"content":{"None":{}}},"pair":{"first":"LARGE","second":1}}}""")
        assertThat(read<AllDefaults>("{}")).isEqualTo(AllDefaults())
        assertThat(read<Derived>(json(Derived(1, 2))).sum).isEqualTo(3)
        assertThat(read<Paid>(json<Paid>(Paid.Cash(7, "a"))).cents).isEqualTo(7)
    }

    fun aMissingReferenceIsItsDefault() {
        assertThat(read<Grown>("""{"id":"a"}""")).isEqualTo(Grown("a", "web", 0))
        assertThat(read<Rec>("""{"id":"a"}""")).isEqualTo(Rec("a", "web", 0))
    }

    fun noNullReachesANonNullProperty() {
        rejects<Grown>("{}", "Grown.id is missing", "give it a default")
        rejects<Grown>("""{"id":"a","channel":null}""", "Grown.channel is null")
        rejects<AllDefaults>("""{"other":1}""", "other")
        rejects<Paid>("""{"Cash":{}}""", "Cash.note is missing")
    }

    fun initBlocksRun() {
        rejects<Checked>("""{"id":"x"}""", "Checked rejects", "no order", "move the check")
        rejects<Sku>("""{"code":""}""", "no code")
        rejects<Values>("""{"sku":""}""", "no code")
    }

    fun propertiesInTheBodyKeepTheirValues() {
        val stored = json(Body("a").apply { count = 0; label = "old" })
        assertThat(stored).isEqualTo("""{"id":"a","label":"old"}""")
        assertThat(read<Body>(stored).run { "$count $label" }).isEqualTo("0 old")
        assertThat(read<Body>("""{"id":"a","late":"x"}""").run { "$label $late" }).isEqualTo("new x")
    }

    data class Lazily(val lines: List<Int>, val tax: Int = 0) : Comparable<Int> by tax {
        val total by lazy { lines.sum() }
        var seen by Delegates.observable(0) { _, _, _ -> }
    }

    fun delegatesAreNotStored() {
        comesBack(Lazily(listOf(1, 2)).also { it.total }, """{"lines":[1,2]}""")
        assertThat(read<Lazily>("""{"lines":[1,2]}""").total).isEqualTo(3)
    }

    data class Persistent(
        val map: PersistentMap<String, PersistentSet<String>> = persistentMapOf(),
        val list: ImmutableList<Int> = persistentListOf(),
        val plain: Map<String, Int> = mapOf())

    fun persistentCollectionsKeepTheirKindAndOrder() {
        val sets = persistentMapOf("z" to persistentSetOf("b", "a"), "y" to persistentHashSetOf("b", "a"))
        comesBack(
            Persistent(sets, persistentListOf(2, 1)),
            """{"list":[2,1],"map":{"z":["b","a"],"y":{"hashed":["a","b"]}}}""")
        comesBack(Persistent(persistentHashMapOf()), """{"map":["hashed",{}]}""")
        comesBack(Persistent(), "{}")
        // As the last release wrote it.
        comesBack(Persistent(plain = persistentMapOf("z" to 1, "y" to 2)), """{"plain":{"y":2,"z":1}}""")
    }

    data class Stock(val pieces: PersistentMap<Sku, Pieces> = persistentMapOf()) {
        val total by lazy { pieces.values.sumOf { it.count.toLong() } }
    }
    fun aLargePersistentMapIsVerified() {
        val snapshots = JsonCodec.snapshots(Stock::class.java)
        val pieces = (9_000 downTo 1).associate { Sku("s$it") to Pieces(it) }
        for (state in listOf(Stock(pieces.toPersistentMap()), Stock(pieces.toPersistentHashMap()))) {
            snapshots.verify(state, snapshots.encode(state))
            assertThat(snapshots.decode(snapshots.encode(state))).isEqualTo(state)
        }
    }

    sealed interface Command {
        data class Put(val sku: Sku, val pieces: Pieces = Pieces(1), val tags: PersistentList<String>) : Command
        @JvmInline value class Drop(val sku: Sku) : Command
        data object Count : Command
    }

    open class Shop : EventSourced<Stock, Command, Command, Long> {
        override fun empty() = Stock()
        override fun decide(state: Stock, context: Context, command: Command) =
            Decision.persist<Command, Long>(command, state.total)
        override fun apply(state: Stock, event: Command) = when (event) {
            is Command.Put -> Stock(state.pieces.put(event.sku, event.pieces))
            is Command.Drop -> Stock(state.pieces.remove(event.sku))
            Command.Count -> state
        }
    }

    private fun check(shop: () -> Shop) =
        MachineCheck.of<Stock, Command, Command, Long>(EventSourcedSource(shop))
            .commands(Function { random: RandomGenerator ->
                val sku = Sku("s" + random.nextInt(5))
                val put = Command.Put(sku, Pieces(random.nextInt(3)), persistentListOf("a"))
                listOf(put, put, Command.Drop(sku), Command.Count)[random.nextInt(4)]
            })
            .seeds(1)

    fun machineCheckAcceptsSuchTypes() = check(::Shop).run()

    fun machineCheckVariesTheFieldsOfSuchTypes() {
        val lossy = { object : Shop() {
            override fun events() = object : EventCodec<Command> {
                val json = JsonCodec.events(Command::class.java)
                override fun encode(event: Command) = json.encode(
                    if (event is Command.Put) event.copy(pieces = Pieces(event.pieces.count % 100)) else event)
                override fun decode(bytes: ByteArray) = json.decode(bytes)
            }
        } }
        assertThatThrownBy { check(lossy).run() }.hasMessageContaining("Put.pieces is written as")
    }
}
