package carts;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.sharding.typed.javadsl.EntityContext;
import akka.cluster.sharding.typed.javadsl.EntityRef;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.Effect;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import akka.persistence.typed.javadsl.RetentionCriteria;
import java.util.List;
import java.util.Set;

/** The old service's entity. For the switch it gained only {@link Command#modeVersion}. */
final class OldCart extends EventSourcedBehavior<OldCart.Command, Cart.Event, Cart> {
    static final EntityTypeKey<Command> TYPE = EntityTypeKey.create(Command.class, "Cart");
    static final List<String> TAGS = List.of("carts-0", "carts-1");

    sealed interface Command extends Cbor {
        /** The {@link Mode.Stored#version} that the sender has seen. */
        long modeVersion();
    }

    record Submit(Cart.Change change, long modeVersion, ActorRef<Cart> replyTo)
            implements Command {}

    record Get(long modeVersion, ActorRef<Cart> replyTo) implements Command {}

    private final EntityContext<Command> entity;
    private final ActorContext<Command> context;
    private long oldestModeVersion = Long.MAX_VALUE;

    private OldCart(EntityContext<Command> entity, ActorContext<Command> context) {
        super(persistenceId(entity.getEntityId()));
        this.entity = entity;
        this.context = context;
    }

    static void start(ActorSystem<?> system) {
        ClusterSharding.get(system)
                .init(Entity.of(TYPE, entity -> Behaviors.setup(c -> new OldCart(entity, c))));
    }

    static EntityRef<Command> ref(ActorSystem<?> system, String cart) {
        return ClusterSharding.get(system).entityRefFor(TYPE, cart);
    }

    static PersistenceId persistenceId(String cart) {
        return PersistenceId.of(TYPE.name(), cart);
    }

    static Set<String> tags(String cart) {
        return Set.of(TAGS.get(Math.floorMod(cart.hashCode(), TAGS.size())));
    }

    @Override
    public Cart emptyState() {
        return Cart.EMPTY;
    }

    @Override
    public CommandHandler<Command, Cart.Event, Cart> commandHandler() {
        return newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(this::isStale, this::recoverAgain)
                .onCommand(Get.class, (cart, get) -> Effect().reply(get.replyTo(), cart))
                .onCommand(Submit.class, this::submit)
                .build();
    }

    private Effect<Cart.Event, Cart> submit(Cart cart, Submit submit) {
        return Effect()
                .persist(cart.decide(submit.change()))
                .thenReply(submit.replyTo(), after -> after);
    }

    /** An actor that has stayed in memory through a switch lacks the events from Ringfence. */
    private boolean isStale(Command command) {
        oldestModeVersion = Math.min(oldestModeVersion, command.modeVersion());
        return command.modeVersion() > oldestModeVersion;
    }

    /** The shard stops this actor, and keeps the command for the next one. */
    private Effect<Cart.Event, Cart> recoverAgain(Command command) {
        entity.getShard().tell(new ClusterSharding.Passivate<>(context.getSelf()));
        ref(context.getSystem(), entity.getEntityId()).tell(command);
        return Effect().none();
    }

    @Override
    public EventHandler<Cart, Cart.Event> eventHandler() {
        return Cart::apply;
    }

    @Override
    public Set<String> tagsFor(Cart.Event event) {
        return tags(entity.getEntityId());
    }

    @Override
    public RetentionCriteria retentionCriteria() {
        return RetentionCriteria.snapshotEvery(10, 2);
    }
}
