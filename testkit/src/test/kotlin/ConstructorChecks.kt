package shop

import com.fasterxml.jackson.annotation.JsonInclude
import io.ringfence.api.*
import io.ringfence.api.internal.MachineFormats
import io.ringfence.api.internal.codec.JsonEvents
import io.ringfence.api.internal.codec.ReleaseTypes
import io.ringfence.protocol.internal.TypeShape
import io.ringfence.protocol.internal.types.TypeComparison
import java.math.BigDecimal
import java.time.*
import java.util.*
import kotlin.time.Duration.Companion.minutes
import kotlinx.collections.immutable.*
import kotlinx.serialization.Serializable
import org.assertj.core.api.Assertions.assertThat
import org.pcollections.TreePVector

annotation class NoArg
annotation class AllOpen

fun epochSeconds() = System.currentTimeMillis() / 1000
fun dozens(count: Int) = count * 12
val STARTED = epochSeconds()
val REGIONS = listOf("eu", "us")
val CHOSEN = if (epochSeconds() > 0) ConstructorChecks.Plan.FREE else ConstructorChecks.Plan.PAID
var configured = 5

/** Which constructor creates a class, and which of its defaults are constant. */
class ConstructorChecks {
    data class Id(val id: String)

    private inline fun <reified C : Any> isAddedAs(expected: C) {
        refusals<C>(Id::class.java).isEmpty()
        assertThat(readAfter<C>("""{"id":"a"}""", Id::class.java)).usingRecursiveComparison().isEqualTo(expected)
        assertThat(waits(expected, Id::class.java)).isEmpty()
    }

    @Serializable data class Added(val quantity: Int)
    @Serializable data class Counted(val count: Int, val most: Int = 9, val name: String = "x")
    @Serializable data class Limited(val id: String, val limit: Int = 5)
    @Serializable data class Cached(
        val count: Int,
        @Transient @kotlinx.serialization.Transient val hits: Int = 1,
        @Transient @kotlinx.serialization.Transient val last: String = "x")

    /** Its first parameter is a mask, so it rejected each even quantity. */
    fun theConstructorOfKotlinxSerializationIsNotCalled() {
        for (n in 1..8) {
            comesBack(Added(n), """{"quantity":$n}""")
            comesBack(Counted(n, n), """{"count":$n,"most":$n,"name":"x"}""")
        }
        comesBack(Added(0), "{}")
        comesBack(Cached(2), """{"count":2}""")
        isAddedAs(Limited("a"))
    }

    class Labelled(val id: String) {
        val label: String = ("order " + id).also { made = it }
        companion object { var made = "" }
    }

    /** From JDK 26 on, the JVM warns when a final field is set. */
    fun aFinalFieldThatTheConstructorHasGivenItsValueIsNotSetAgain() {
        val same = readAfter<Labelled>("""{"id":"a","label":"order a"}""", Labelled::class.java)
        assertThat(same.label).isSameAs(Labelled.made)
        val other = readAfter<Labelled>("""{"id":"a","label":"stored"}""", Labelled::class.java)
        assertThat(other.label).isEqualTo("stored")
    }

    data class Scaled(val cents: Int) {
        private constructor(euros: Int, cents: Int) : this(100 * euros + cents) { require(cents > 0) }
        companion object { fun of(euros: Int, cents: Int) = Scaled(euros, cents) }
    }
    data class Secondary(val id: String, val limit: Int = 5) {
        constructor(id: String, name: String, limit: Int = 7) : this(id + name, limit)
        constructor(limit: Int = 8) : this("b", limit)
    }
    class Overloaded(val id: String, factor: Int = 2, val limit: Int = 5) {
        constructor(id: String, factor: String, limit: Int) : this(id, factor.length, limit)
        init { require(factor > 0) }
    }

    fun aSecondaryConstructorIsNotCalled() {
        comesBack(Scaled.of(1, 2), """{"cents":102}""")
        comesBack(Secondary("a", 3), """{"id":"a","limit":3}""")
        isAddedAs(Overloaded("a"))
    }

    @JvmInline value class Outer(val remark: Remark)
    data class Remarked(val id: String, val channel: String = "web", val remark: Remark = Remark("none"))
    data class Wrapped(
        val id: String,
        val remark: Remark = Remark("none"),
        val blank: Remark = Remark(null),
        val maybe: Remark? = Remark("some"),
        val outer: Outer = Outer(Remark("deep")),
        val sku: Sku = Sku("tea"),
        val other: Sku? = Sku("milk"),
        val pieces: Pieces = Pieces(2),
        val boxed: Pieces? = Pieces(3),
    )
    data class Alike(val remark: Remark = Remark("none")) {
        constructor(text: String, times: Pieces) : this(Remark(text.repeat(times.count)))
    }

    fun valueClassesAreBoxedAsTheCompilerDoes() {
        assertThat(read<Remarked>("""{"id":"a","remark":"b"}""")).isEqualTo(Remarked("a", "web", Remark("b")))
        comesBack(Remarked("a", remark = Remark(null)), """{"channel":"web","id":"a"}""")
        isAddedAs(Remarked("a"))
        isAddedAs(Wrapped("a"))
        // Later compilers also give this class a constructor without parameters.
        val preset = if (Alike::class.java.constructors.any { it.parameterCount == 0 }) TypeShape.PRESET else ""
        assertThat(types(Alike::class.java).shape().defaults().values).containsExactly("$preset\"none\"")
    }

    data class Wide(
        val id: String,
        val n1: Int = 1, val n2: Int = 2, val n3: Int = 3, val n4: Int = 4, val n5: Int = 5, val n6: Int = 6,
        val n7: Int = 7, val n8: Int = 8, val n9: Int = 9, val n10: Int = 10, val n11: Int = 11, val n12: Int = 12,
        val n13: Int = 13, val n14: Int = 14, val n15: Int = 15, val n16: Int = 16, val n17: Int = 17, val n18: Int = 18,
        val n19: Int = 19, val n20: Int = 20, val n21: Int = 21, val n22: Int = 22, val n23: Int = 23, val n24: Int = 24,
        val n25: Int = 25, val n26: Int = 26, val n27: Int = 27, val n28: Int = 28, val n29: Int = 29, val n30: Int = 30,
        val n31: Int = 31, val n32: Int = 32, val n33: Int = 33,
        val remark: Remark = Remark("none"), val last: String = "z",
    )

    fun moreThan32ParametersHaveTwoMasks() {
        isAddedAs(Wide("a"))
        assertThat(read<Wide>("""{"id":"a","n32":7}""").run { "$n1 $n32 $last" }).isEqualTo("0 7 z")
    }

    @NoArg @AllOpen class Plugged(val id: String, val limit: Int = 5, val tags: List<String> = listOf("a"))
    data class OtherInitial(val id: String, val limit: Int = 5, val note: String?) {
        constructor() : this("", 7, "")
    }

    fun aConstructorWithoutParametersDoesNotReplaceTheDefault() {
        isAddedAs(Plugged("a"))
        refusals<OtherInitial>(Id::class.java)
            .contains(listOf("limit", "note").map { "OtherInitial.$it gets another value from the constructor without" })
    }

    data class Money(val cents: Long, val currency: String = "EUR") {
        val label = "$cents $currency"
        val euros by lazy { cents / 100.0 }
        init { require(cents >= 0 && currency.isNotBlank() && currency.matches(Regex("[A-Z]{3}"))) { "no money: $cents" } }
        companion object {
            val LOADED = System.nanoTime()
            val ZERO = Money(0)
            fun euros(count: Int) = Money(count * 100L)
        }
    }
    @JvmRecord data class Point(val x: Double, val y: Double)
    data class Stamp(val at: Long = epochSeconds())
    enum class Plan(val seats: Int, val since: Long) { FREE(3, 0), PAID(9, epochSeconds()) }
    object Limits { val most = 7; var least = 1 }
    data class Pure(
        val id: String,
        val none: List<String> = emptyList(),
        val some: List<String> = listOf("a"),
        val built: List<String> = buildList { add("a") },
        val mutable: MutableMap<String, Money> = mutableMapOf("a" to Money(1)),
        val plans: Set<Plan> = Plan.entries.toSet(),
        val unordered: Set<String> = java.util.Set.of("a", "b", "c"),
        val numbers: IntArray = intArrayOf(1, 2),
        val persistent: PersistentMap<String, Int> = persistentMapOf(),
        val filled: PersistentList<Int> = persistentListOf(1, 2),
        val trie: HashTrieMap<String, Int> = HashTrieMap.empty<String, Int>().plus("a", 1).plus("b", 2).plus("c", 3),
        val vector: TreePVector<Int> = TreePVector.singleton(1),
        val zero: BigDecimal = BigDecimal.ZERO,
        val sum: BigDecimal = 5.toBigDecimal() + BigDecimal.TEN,
        val timeout: Duration = Duration.ofSeconds(5),
        val pause: Long = 2.minutes.inWholeSeconds,
        val epoch: Instant = Instant.EPOCH,
        val day: LocalDate = LocalDate.of(2020, 1, 1).plusDays(1),
        val zone: ZoneId = ZoneId.of("UTC"),
        val key: UUID = UUID(0, 1),
        val optional: Optional<String> = Optional.of("a"),
        val money: Money = Money(0),
        val named: Money = Money.ZERO,
        val made: Money = Money.euros(2),
        val point: Point = Point(0.5, -1.0),
        val stamp: Stamp = Stamp(at = 1),
        val plan: Plan = Plan.PAID,
        val seats: Int = Plan.FREE.seats,
        val most: Int = Limits.most,
        val regions: List<String> = REGIONS,
        val eggs: Int = if (dozens(2) > 20) dozens(3) else 0,
    )

    fun ordinaryDefaultsAreConstant() = isAddedAs(Pure("a"))

    class Clocked { val at = epochSeconds() }
    @JvmInline value class Shifted(val seconds: Long) { init { require(seconds < epochSeconds()) } }
    data class Impure(
        val id: String,
        val at: Long = epochSeconds(),
        val date: Date = Date(),
        val started: Long = STARTED,
        val loaded: Long = Money.LOADED,
        val since: Long = Plan.PAID.since,
        val setting: Int = configured,
        val least: Int = Limits.least,
        val stamp: Stamp = Stamp(),
        val clocked: Clocked = Clocked(),
        val shifted: Shifted = Shifted(1),
        val cores: Int = Runtime.getRuntime().availableProcessors(),
        val property: Boolean = java.lang.Boolean.getBoolean("shop.open"),
        val hash: Int = Plan.FREE.hashCode(),
        val salted: List<String> = java.util.Set.of("a", "b").toList(),
        val chosen: Plan = listOf(Plan.FREE, CHOSEN).last(),
        val local: String = "%,d".format(1000),
        val copy: String = id,
    )

    fun anyOtherDefaultIsRefusedWithItsCause() {
        val clock = "calls java.lang.System.currentTimeMillis"
        val causes = mapOf(
            "at" to clock, "started" to clock, "since" to clock, "stamp" to clock, "clocked" to clock, "shifted" to clock,
            "chosen" to clock,
            "date" to "calls the constructor of java.util.Date",
            "loaded" to "calls java.lang.System.nanoTime",
            "setting" to "reads the variable shop.ConstructorChecksKt.configured",
            "least" to "reads the variable shop.ConstructorChecks\$Limits.least",
            "cores" to "calls java.lang.Runtime.getRuntime",
            "property" to "calls java.lang.Boolean.getBoolean",
            "hash" to "calls java.lang.Enum.hashCode",
            "salted" to "depends on the order of a set or map",
            "local" to "calls java.lang.String.format",
            "copy" to "uses another parameter")
        refusals<Impure>(Id::class.java)
            .contains(causes.map { (field, cause) -> "Impure.$field has a default that is not known to be constant (it $cause)" })
            .hasLineCount(causes.size)
        assertThat(types(Impure::class.java).shape().defaults().keys).noneMatch { it.startsWith("Impure.") }
    }

    data class Timed(val id: String, val at: Long = epochSeconds())
    data class Later(val id: String, val at: Long = epochSeconds(), val limit: Int = 5)

    /** 2cfcc64f took this default for a constant. */
    fun aDefaultThatTheGroupHasStoredStays() {
        val active = TypeShape(types(Timed::class.java).shape().text(), sortedMapOf("Timed.at" to "17"))
        fun <C : Any> read(type: Class<C>): C {
            assertThat(types(type).refusals(active)).isEmpty()
            val missing = types(type).missingFields(TypeComparison.activated(types(type).shape(), active))
            return MachineFormats.with({ missing }, Last(type)).codec().decodeCommand("""{"id":"a"}""".toByteArray())
        }
        assertThat(read(Timed::class.java)).isEqualTo(Timed("a", 17))
        assertThat(read(Later::class.java)).isEqualTo(Later("a", 17, 5))
    }

    data class Sparse(
        val id: String,
        @field:JsonInclude(JsonInclude.Include.NON_NULL) val label: String? = "none",
        @field:JsonInclude(JsonInclude.Include.NON_NULL) val note: String? = null)

    /** The group would read its stored default for the missing label. */
    fun anAnnotationLeavesOutNoNullWhoseFieldHasAnotherDefault() {
        val missing = types(Sparse::class.java).missingFields(
            TypeShape(types(Sparse::class.java).shape().text(), sortedMapOf("Sparse.label" to "\"none\"")))
        val sent = Last(Sparse::class.java).codec().encodeCommand(Sparse("a", null))

        val received = MachineFormats.with({ missing }, Last(Sparse::class.java)).codec().decodeCommand(sent)

        assertThat(received).isEqualTo(Sparse("a", null))
        assertThat(String(sent)).doesNotContain("note")
        val exported = JsonEvents((JsonCodec.events(Sparse::class.java) as JsonEvents<Sparse>).event().whole()).encode(received)
        assertThat(String(exported)).contains("\"label\":null")
    }

    /** 2cfcc64f stored what the plugin's constructor leaves in an added collection. */
    fun aStoredNullForAFieldThatIsNotNullableIsItsDefault() {
        val codec = JsonCodec.events(Plugged::class.java)
        val release = ReleaseTypes.of(null, codec, null, setOf())
        val missing = release.missingFields(TypeShape(release.shape().text(), sortedMapOf("Plugged.tags" to "null")))
        val events = (codec as JsonEvents<Plugged>).event().with { missing }
        assertThat(JsonEvents(events).decode("""{"id":"a"}""".toByteArray()).tags).containsExactly("a")
    }
}
