package shop

import io.ringfence.api.*
import io.ringfence.entity.Entity
import io.ringfence.testkit.*
import kotlinx.collections.immutable.*
import org.assertj.core.api.Assertions.assertThat

/** A write reads back only what it changes, also with Kotlin's classes and collections. */
class LargeEntityChecks {
    data class Part(val name: String, val tags: Set<String> = setOf("new"), var count: Int = 1) {
        val label by lazy { "$count $name" }

        init {
            created++
        }
    }

    data class Depot(
        val list: List<Part> = emptyList(),
        val map: Map<String, Part> = emptyMap(),
        val ordered: PersistentMap<String, Part> = persistentMapOf(),
        val hashed: PersistentMap<String, Part> = persistentHashMapOf(),
        val vector: PersistentList<Part> = persistentListOf(),
    )

    data class Store(val name: String, val at: Int)

    class Depots : Entity<Depot, Store, Store, Unit> {
        override fun name() = "depot"
        override fun key(command: Store) = "a"
        override fun empty() = Depot()
        override fun decide(state: Depot, context: Context, command: Store) = Decision.persist(command, Unit)
        override fun apply(state: Depot, event: Store): Depot {
            if (event.at < 0) return state.also { it.map.getValue(event.name).count++ }
            val part = Part(event.name)
            return state.copy(
                list = state.list.take(event.at) + part + state.list.drop(event.at),
                map = state.map + (part.label to part),
                ordered = state.ordered.put(part.name, part),
                hashed = state.hashed.put(part.name, part),
                vector = state.vector.add(event.at, part),
            )
        }
    }

    fun aWriteReadsBackOneElementOfEachCollection() {
        val run = MachineRun.entities(Depots())
        var model = Depot()
        fun createdBy(command: Store): Int {
            model = Depots().apply(model, command)
            created = 0
            run.submit(Depots::class.java, command)
            return created
        }
        repeat(40) { createdBy(Store("part-$it", it)) }

        for (at in listOf(0, 20, 42)) assertThat(createdBy(Store("added-$at", at))).isEqualTo(1 + 5)
        assertThat(run.state(Depots::class.java, "a")).isEqualTo(model)

        assertThat(createdBy(Store("1 part-7", -1))).isEqualTo(1)
        assertThat(run.state(Depots::class.java, "a").map.getValue("1 part-7").count).isEqualTo(2)
    }

    companion object {
        var created = 0
    }
}
