package shop

import io.ringfence.api.*
import kotlinx.collections.immutable.*

/** Replies with the text of its state, so that all releases have one reply. */
abstract class Shop<S : Any, C : Any, E : Any> : EventSourced<S, C, E, String> {
    override fun query(state: S, context: Context, query: C) = state.toString()
}

object First {
    data class Grown(val id: String, val size: Int = 5)
    data class State(val orders: PersistentMap<Sku, Grown> = persistentMapOf(), val most: Int = 9)

    class Machine : Shop<State, Grown, Grown>() {
        override fun empty() = State()
        override fun decide(state: State, context: Context, command: Grown) =
            Decision.persist(command, command.toString())
        override fun apply(state: State, event: Grown) =
            state.copy(orders = state.orders.put(Sku(event.id), event))
    }
}

/** Adds two fields with defaults. */
object Second {
    data class Grown(val id: String, val size: Int = 5, val channel: String = "web", val limit: Int = 5)
    data class State(val orders: PersistentMap<Sku, Grown> = persistentMapOf(), val most: Int = 9)

    class Machine : Shop<State, Grown, Grown>() {
        override fun empty() = State()
        override fun decide(state: State, context: Context, command: Grown) =
            Decision.persist(command, command.toString())
        override fun apply(state: State, event: Grown) =
            state.copy(orders = state.orders.put(Sku(event.id), event))
    }
}

/** Changes the defaults, and widens a field. */
object Third {
    data class Grown(val id: String, val size: Long = 6, val channel: String = "app", val limit: Long = 7)
    data class State(val orders: PersistentMap<Sku, Grown> = persistentMapOf(), val most: Int = 0)

    class Machine : Shop<State, Grown, Grown>() {
        override fun empty() = State(most = 9)
        override fun decide(state: State, context: Context, command: Grown) =
            Decision.persist(command, command.toString())
        override fun apply(state: State, event: Grown) =
            state.copy(orders = state.orders.put(Sku(event.id), event))
    }
}

/** Its log has commands, and its state is the last of them. */
class Last<C : Any>(private val type: Class<C>) : StateMachine<String, C, String> {
    override fun empty() = ""
    override fun apply(state: String, context: Context, command: C) = Applied("$command", "$command")
    override fun query(state: String, query: C) = state
    override fun codec() = JsonCodec.of(type, String::class.java)
    override fun snapshots(): SnapshotCodec<String> = JsonCodec.snapshots(String::class.java)
}

/** The same shop with partitions, of which it uses one. */
class Keyed<S : Any, C : Any, E : Any>(private val shop: Shop<S, C, E>) :
    Partitioned<S, C, E, String>, EventSourced<S, C, E, String> by shop {
    override fun key(command: C) = "all"
    override fun query(state: S, context: Context, query: C) = shop.query(state, context, query)
    override fun codec(): Codec<C, String> = shop.codec()
    override fun events(): EventCodec<E> = shop.events()
    override fun snapshots(): SnapshotCodec<S> = shop.snapshots()
}
