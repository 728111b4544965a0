package shop

import com.fasterxml.jackson.annotation.JsonInclude
import io.ringfence.entity.Migration
import io.ringfence.entity.internal.Kind
import io.ringfence.testkit.*
import io.ringfence.testkit.EntityChangeTable.Row
import io.ringfence.testkit.TableKind.Select
import java.nio.file.Path

/** The rows of [EntityChangeTable] in Kotlin. They share a group with those in Java. */
class EntityChangeChecks {
    data class Rename(override val key: String, override val state: Int) : Fields
    data class Named(val name: String = "", val fax: String? = null)
    data class State(val first: String = "", val last: String = "")

    private val restructured = Row(
        object : TableKind<Named, Rename>("kotlin-restructured", ::Rename, listOf(Named(), Named("Ann Lee"))) {},
        object : TableKind<State, Rename>("kotlin-restructured", ::Rename, listOf(State(), State("Ann", "Lee"), State("Mary Ann", "Lee"))) {
            override fun migration() = Migration.from(Named::class.java).to(State::class.java,
                { State(it.name.substringBefore(" "), it.name.substringAfter(" ", "")) },
                { Named("${it.first} ${it.last}", null) })
        },
        "revision", true)

    data class Count(override val key: String, override val state: Int) : Fields
    data class Stock(val items: Int, val limit: Int = 5)

    private val fromInt = Row(
        object : TableKind<Int, Count>("kotlin-int", ::Count, listOf(0, 7)) {},
        object : TableKind<Stock, Count>("kotlin-int", ::Count, listOf(Stock(0), Stock(7), Stock(7, 0))) {
            override fun migration() = Migration.from(Int::class.java).to(Stock::class.java, { Stock(it) }, { it.items })
        },
        "revision", true)

    data class Take(override val key: String, override val state: Int) : Fields
    sealed interface Command : Fields {
        data class Restock(override val key: String, override val state: Int) : Command
        data class Take(override val key: String, override val state: Int) : Command
    }

    private val joined = Row(
        object : TableKind<Int, Take>("kotlin-joined", ::Take, listOf(0, 1, 2)) {},
        object : TableKind<Int, Command>("kotlin-joined",
            { key, state -> if (state == 2) Command.Restock(key, state) else Command.Take(key, state) }, listOf(0, 1, 2)) {},
        "Restock", false)

    data class Raise(override val key: String, override val state: Int) : Fields
    data class Sized(val size: Int)
    data class Capped(val size: Int, val cap: Int = 5)

    private val defaulted = Row(
        object : TableKind<Sized, Raise>("kotlin-defaulted", ::Raise, listOf(Sized(0), Sized(1))) {},
        object : TableKind<Capped, Raise>("kotlin-defaulted", ::Raise, listOf(Capped(0), Capped(1), Capped(1, 0))) {},
        "cap", true)

    data class Route(override val key: String, override val state: Int) : Fields
    data class Required(val size: Int, val channel: String = "web")
    data class Nullable(val size: Int, val channel: String? = "web")

    /** The earlier release would read the null, which the JSON leaves out, as its default. */
    private val nullable = Row(
        object : TableKind<Required, Route>("kotlin-nullable", ::Route, listOf(Required(0), Required(1))) {},
        object : TableKind<Nullable, Route>("kotlin-nullable", ::Route, listOf(Nullable(0), Nullable(1), Nullable(1, null))) {},
        "channel", true)

    data class Tag(override val key: String, override val state: Int) : Fields
    data class Tags(val size: Int, val tags: List<String>)
    data class NullableTags(val size: Int, val tags: List<String>?)

    /** Neither release may take an empty list for null, or the reverse. */
    private val nullableList = Row(
        object : TableKind<Tags, Tag>("kotlin-list", ::Tag, listOf(Tags(0, listOf()), Tags(1, listOf()))) {},
        object : TableKind<NullableTags, Tag>("kotlin-list", ::Tag,
            listOf(NullableTags(0, listOf()), NullableTags(1, listOf()), NullableTags(1, null))) {},
        "tags", true)

    data class Label(override val key: String, override val state: Int) : Fields
    data class Labeled(@field:JsonInclude(JsonInclude.Include.NON_NULL) val label: String? = "none", val size: Int)

    /** The stored JSON leaves out this null. A client must not read the default for it. */
    private val labeled = object : TableKind<Labeled, Label>("kotlin-omitted", ::Label,
        listOf(Labeled("", 0), Labeled("a", 1), Labeled(null, 1))) {}

    private val rows = EntityChangeTable.inJava() + listOf(restructured, fromInt, joined, defaulted, nullable, nullableList)

    interface Fields : Select {
        val key: String
        val state: Int
        override fun key() = key
        override fun state() = state
    }

    data class Contact(val name: String, val fax: String = "none", val phones: List<Phone> = listOf())
    data class Phone(val number: String, val note: String = "home")
    data class Reachable(val name: String, val numbers: List<String>)

    fun aCanaryKeepsWhatItsConversionDrops() {
        val before = Kind.of(object : TableKind<Contact, Rename>("contact", ::Rename, listOf()) {})
        val after = Kind.of(object : TableKind<Reachable, Rename>("contact", ::Rename, listOf()) {
            override fun migration() = Migration.from(Contact::class.java).to(Reachable::class.java,
                { Reachable(it.name, it.phones.map(Phone::number)) },
                { Contact(it.name, phones = it.numbers.map(::Phone)) })
        })
        val stored = before.states().write("contact/ann", Contact("Ann", "030", listOf(Phone("1", "work"))), 1)

        val written = after.states().write("contact/ann", Reachable("Anna", listOf("2", "1")), 1, stored)

        val read = before.state("contact/ann", written)
        check(read == Contact("Anna", "030", listOf(Phone("2"), Phone("1", "work")))) { read }
    }

    fun theRowsOfJavaAndKotlinOnTheTestkit(folder: Path) = EntityChangeTable.checkWithHistory(rows, folder)

    fun theRowsOfJavaAndKotlinOnARunningGroup(root: Path) = EntityChangeGroup(rows, root).use { it.run() }

    fun exportsOfTheRowsInANewGroup(root: Path) =
        EntityChangeGroup(rows + Row(labeled, labeled, "label", true), root).use { it.importIntoANewGroup() }
}
