package shop

import com.fasterxml.jackson.annotation.JsonCreator
import com.fasterxml.jackson.annotation.JsonProperty
import io.ringfence.api.*
import io.ringfence.api.internal.MachineFormats
import io.ringfence.api.internal.TypeCheck
import io.ringfence.api.internal.codec.JsonCommands
import io.ringfence.api.internal.codec.ReleaseTypes
import io.ringfence.protocol.Payload
import io.ringfence.protocol.internal.TypeShape
import io.ringfence.protocol.internal.types.TypeComparison
import java.math.BigDecimal
import java.time.LocalDate
import java.util.UUID
import kotlin.time.Duration
import kotlin.time.Duration.Companion.seconds
import org.assertj.core.api.Assertions.assertThat

fun types(type: Class<*>) = MachineFormats.types(Last(type))

fun shapeAfter(vararg releases: Class<*>) =
    releases.fold(TypeShape.NONE) { active, each -> TypeComparison.activated(types(each).shape(), active) }

inline fun <reified C : Any> inGroup(vararg earlier: Class<*>): StateMachine<String, C, String> {
    val missing = types(C::class.java).missingFields(shapeAfter(*earlier))
    return MachineFormats.with({ missing }, Last(C::class.java))
}

inline fun <reified C : Any> readAfter(json: String, vararg earlier: Class<*>) =
    inGroup<C>(*earlier).codec().decodeCommand(json.toByteArray())

inline fun <reified C : Any> refusals(vararg earlier: Class<*>) =
    assertThat(types(C::class.java).refusals(shapeAfter(*earlier)).joinToString("\n"))

inline fun <reified C : Any> waits(value: C, earlier: Class<*>) =
    MachineFormats.types(inGroup<C>(earlier)).gate(listOf(shapeAfter(earlier)))
        .unreadable(ReleaseTypes.COMMANDS, value).orElse("")

/** What changes of Kotlin's types mean in a group that has a shape. */
class ReleaseChecks {
    private val first = First.Grown::class.java
    private val second = Second.Grown::class.java

    fun onlyAnAddedFieldIsReadAsItsDefault() {
        assertThat(readAfter<Second.Grown>("""{"id":"a"}""", first)).isEqualTo(Second.Grown("a", 0, "web", 5))
        assertThat(readAfter<Second.Grown>("""{"id":"a"}""", second)).isEqualTo(Second.Grown("a", 0, "web", 0))
        assertThat(readAfter<Third.Grown>("""{"id":"a"}""", first, second)).isEqualTo(Third.Grown("a", 0, "web", 5))
        assertThat(types(second).shape().text()).doesNotContain("web")
    }

    fun anAddedFieldWaitsUnlessItHasItsDefault() {
        val codec = inGroup<Second.Grown>(first).codec()
        assertThat(String(codec.encodeCommand(Second.Grown("a")))).isEqualTo("""{"id":"a","size":5}""")
        assertThat(String(codec.encodeCommand(Second.Grown("a", limit = 0)))).contains("\"limit\":0")
        assertThat(waits(Second.Grown("a"), first)).isEmpty()
        assertThat(waits(Second.Grown("a", limit = 0), first)).isEqualTo("the field Grown.limit")
    }

    data class Bare(val count: Int, val most: Int = 9)
    data class NoArgs(val count: Int = 0, val most: Int = 9)
    data class OtherDefaults(val count: Int = 3, val most: Int = 4)

    fun aDefaultForAnExistingFieldChangesNoData() {
        assertThat(readAfter<OtherDefaults>("{}", Bare::class.java)).isEqualTo(OtherDefaults(0, 0))
        assertThat(readAfter<OtherDefaults>("{}", NoArgs::class.java)).isEqualTo(OtherDefaults(0, 9))
        val codec = inGroup<NoArgs>(NoArgs::class.java).codec()
        assertThat(String(codec.encodeCommand(NoArgs()))).isEqualTo("""{"most":9}""")
    }

    data class Id(val id: String)
    data class Money(val cents: Long, val currency: String = "EUR")
    data class Constants(
        val id: String,
        val on: Boolean = true,
        val letter: Char = 'x',
        val share: Double = 0.25,
        val big: Long = 1L shl 40,
        val size: ValueChecks.Size = ValueChecks.Size.LARGE,
        val kind: ValueChecks.Kind = ValueChecks.Kind.None,
        val tags: List<String> = listOf("a", "b"),
        val rates: Map<String, Int> = mapOf("a" to 1),
        val none: Set<String> = emptySet(),
        val note: String? = null,
        val maybe: Int? = 300,
        val price: Money = Money(0),
        val tax: BigDecimal = BigDecimal("0.19"),
        val sku: Sku = Sku("none"),
        val wait: Duration = 30.seconds,
        val ttl: java.time.Duration = java.time.Duration.ofMinutes(5),
    ) { init { require(id.matches(Regex("o-\\d+"))) } }

    fun constantDefaultsAreFoundWhateverInitRequires() {
        refusals<Constants>(Id::class.java).isEmpty()
        assertThat(readAfter<Constants>("""{"id":"o-1"}""", Id::class.java)).isEqualTo(Constants("o-1"))
        assertThat(waits(Constants("o-1"), Id::class.java)).isEmpty()
    }

    data class Unusable(
        val id: String,
        val required: String,
        val number: Int,
        val optional: String?,
        val millis: Long = System.currentTimeMillis(),
        val day: LocalDate = LocalDate.now(),
        val key: UUID = UUID.randomUUID(),
        val name: String = id,
    ) { val length = id.length }
    data class Created @JsonCreator constructor(
        @JsonProperty("id") val id: String, @JsonProperty("limit") val limit: Int = 5)

    fun aDefaultThatCannotBeHonouredIsRefused() {
        refusals<Unusable>(Id::class.java)
            .hasLineCount(7)
            .contains(listOf("required", "number").map { "Unusable.$it is not nullable and has no default" })
            .contains(listOf("millis", "day", "key", "name").map { "Unusable.$it has a default that is not known to be constant" })
            .contains("Unusable.length is not a parameter")
        refusals<Created>(Id::class.java).contains("Created.limit belongs to a class that a Jackson annotation")
    }

    data class MaybeId(val id: String?)

    fun nullabilityMayOnlyBeAdded() {
        refusals<Id>(MaybeId::class.java).contains("MaybeId.id is no longer nullable")
        refusals<MaybeId>(Id::class.java).isEmpty()
        assertThat(waits(MaybeId("a"), Id::class.java)).isEmpty()
        assertThat(waits(MaybeId(null), Id::class.java)).isEqualTo("the field MaybeId.id as null")
    }

    data class Blank(val id: String, val size: Int = 5, val channel: String = "web", val limit: Int = 0)

    fun aClientNamesEachFieldThatTheGroupMayReadAsADefault() {
        val client = Last(second).codec()
        assertThat(String(client.encodeCommand(Second.Grown("a", 0, "web", 0))))
            .isEqualTo("""{"channel":"web","id":"a","limit":0,"size":0}""")
        refusals<Blank>(first, second).contains("Blank.limit of a command has lost its default")
    }

    data class Reply(val ok: Boolean = true, val id: String)
    data class LaterReply(val ok: Boolean = true, val id: String, val left: Int = 5)

    fun aReplyOfAReplicaHasAllFieldsThatItsWriterKnows() {
        val node = JsonCodec.of(Id::class.java, Reply::class.java)
        val client = JsonCodec.of(Id::class.java, LaterReply::class.java)
        val before = node.encodeReply(Reply(false, "a"), 1)
        val whole = MachineFormats.ofReplica(node).encodeReply(Reply(false, "a"), 1)
        assertThat(String(before)).isEqualTo("""{"id":"a"}""")
        assertThat(String(whole)).isEqualTo("""{"id":"a","ok":false} """)
        assertThat(client.decodeReply(before).ok).isFalse()
        assertThat(client.decodeReply(whole)).isEqualTo(LaterReply(false, "a", 5))
    }

    class Replying<R : Any>(private val type: Class<R>) : StateMachine<String, Id, R> {
        override fun empty() = ""
        override fun apply(state: String, context: Context, command: Id) = Applied<String, R>(state, null)
        override fun codec() = JsonCodec.of(Id::class.java, type)
        override fun snapshots(): SnapshotCodec<String> = JsonCodec.snapshots(String::class.java)
    }

    /** Replicas compare the digests of their sessions. */
    fun aRememberedReplyHasTheSameBytesInTheNextRelease() {
        val stored = MachineFormats.types(Replying(Reply::class.java)).shape()
        fun <R : Any> node(type: Class<R>): JsonCommands<Id, R> {
            val missing = MachineFormats.types(Replying(type)).missingFields(stored)
            return MachineFormats.json(MachineFormats.ofReplica(MachineFormats.with({ missing }, Replying(type)).codec()))
        }
        val later = node(LaterReply::class.java)
        val bytes = node(Reply::class.java).remembered(Reply(false, "a"))
        assertThat(later.remembered(LaterReply(false, "a"))).isEqualTo(bytes)
        assertThat(later.forClient(Payload.wrap(bytes)).utf8()).isEqualTo("""{"id":"a","left":5,"ok":false} """)
    }

    class NoConstructor(size: Int) { val half = size / 2; val text by lazy { "$half" } }
    data class Impossible(val any: Any, val call: () -> Int, val result: Result<Int>, val other: NoConstructor)

    fun whatCannotWorkIsNamedAtTheStart() {
        assertThat(TypeCheck.problems(Last(Impossible::class.java)).joinToString("\n"))
            .contains("Impossible.any", "Impossible.call", "Impossible.result", "Impossible.other")
        assertThat(TypeCheck.problems(Last(Constants::class.java))).isEmpty()
        assertThat(TypeCheck.problems(Last(ValueChecks.Lazily::class.java))).isEmpty()
    }
}
