package shop

import io.ringfence.api.*
import io.ringfence.entity.Entity

data class Basket(val items: List<String> = emptyList())
data class Added(val item: String)
sealed interface CartCommand { val cart: String }
data class AddItem(override val cart: String, val item: String) : CartCommand
data class Abandon(override val cart: String) : CartCommand

class Cart : Entity<Basket, CartCommand, Added, Unit> {
    override fun name() = "cart"
    override fun key(command: CartCommand) = command.cart
    override fun empty() = Basket()
    override fun decide(state: Basket, context: Context, command: CartCommand) = when (command) {
        is AddItem -> Decision.persist(Added(command.item), Unit)
        is Abandon -> delete().reply(Unit)
    }
    override fun apply(state: Basket, event: Added) = Basket(state.items + event.item)
}

/** A seat that is bought goes into its customer's cart. */
open class Seat : Entity<Seat.State, Seat.Command, Seat.Event, Seat.Reply> {
    sealed interface State
    data object Free : State
    data class Held(val customer: String) : State, Event
    data object Sold : State, Event

    sealed interface Command { val seat: String }
    data class Hold(override val seat: String, val customer: String, val seconds: Int = 60) : Command
    data class Buy(override val seat: String) : Command

    sealed interface Event
    data object Expired : Event

    sealed interface Reply
    data object Ok : Reply
    data class Refused(val state: State) : Reply

    override fun name() = "seat"
    override fun key(command: Command) = command.seat
    override fun empty() = Free

    override fun decide(state: State, context: Context, command: Command): Decision<Event, Reply> = when {
        command is Hold && state is Free ->
            Decision.schedule("expiry", context.time().plusSeconds(command.seconds.toLong()))
                .persist(Held(command.customer), Ok)
        command is Buy && state is Held ->
            send(AddItem(state.customer, command.seat)).cancel("expiry").publish("sales").persist(Sold, Ok)
        else -> Decision.reply(Refused(state))
    }

    override fun onTimer(state: State, context: Context, key: String, timer: String): Decision<Event, Reply> =
        if (timer == "expiry") Decision.persist(Expired, null) else Decision.reply(null)

    override fun apply(state: State, event: Event) = when (event) {
        is Held -> event
        Sold -> Sold
        Expired -> Free
    }
}

data class Limit(val card: String, val to: Int)

/** Three releases of one kind. The second adds fields with defaults, and the third changes these defaults. */
abstract class Card<S : Any>(private val state: (Int) -> S) : Entity<S, Limit, Int, Unit> {
    override fun name() = "card"
    override fun key(command: Limit) = command.card
    override fun empty() = state(-1)
    override fun decide(state: S, context: Context, command: Limit) = Decision.persist(command.to, Unit)
    override fun apply(state: S, event: Int) = this.state(event)

    data class One(val size: Int = 5)
    data class Two(val size: Int = 5, val limit: Int = 5, val channel: String = "web")
    data class Three(val size: Int = 6, val limit: Int = 7, val channel: String = "app")

    class First : Card<One>({ One(it) })
    class Second : Card<Two>({ Two(it, it) })
    class Third : Card<Three>({ Three(it, it) })
}
