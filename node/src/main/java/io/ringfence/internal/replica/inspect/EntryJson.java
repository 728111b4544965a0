package io.ringfence.internal.replica.inspect;

import static io.ringfence.internal.replica.inspect.ValueJson.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.api.Codec;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.values.ValueText;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.internal.legacy.OldFormats;
import io.ringfence.internal.replica.entity.EntityMachine;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.DeadLetter;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedChange;
import io.ringfence.protocol.internal.effects.FeedStream;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.effects.Sent;
import io.ringfence.protocol.internal.effects.Streams;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.LogLines;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Shows entries and the events of outboxes, with the state machine's values decoded. */
record EntryJson(StateMachine<?, ?, ?> machine, Optional<EntityJson> entities) {
    private static final int RECEIPT_BYTES_MAX = 64;

    EntryJson(StateMachine<?, ?, ?> machine) {
        this(machine, EntityMachine.in(machine).map(EntityJson::new));
    }

    /** {@code format} is the active data format, and {@code feed} names the streams. */
    Page.Item of(Entry entry, int format, Feed feed) {
        ObjectNode json =
                JSON.objectNode()
                        .put("id", entry.id().toString())
                        .put("time", time(entry.stampMillis()));
        ValueJson values = new ValueJson();
        Codec<?, ?> codec = OldFormats.commands(format, machine.codec());
        List<Payload> encoded = List.of();
        if (entry.content() instanceof Content.Command c) {
            json.put("kind", "command");
            json.set(
                    "command",
                    values.decoded(
                            c.payload(),
                            bytes -> {
                                Object command = codec.decodeCommand(bytes);
                                json.put("commandType", ValueText.typeOf(command));
                                return command;
                            }));
            encoded = List.of(c.payload());
        } else if (entry.content() instanceof Content.Decided c && !isReceipt(c)) {
            json.put("kind", kind(c.effects()));
            entities.ifPresent(all -> all.addOwner(json, c));
            if (!c.commandType().isEmpty()) {
                json.put("commandType", c.commandType().split("/", 2)[0]);
            }
            if (c.reply().size() > 0 && !isMessage(c.effects())) {
                json.set(
                        "reply", new ValueJson().decoded(c.reply(), unwrapped(codec::decodeReply)));
            }
            c.refusal().ifPresent(why -> json.put("rejection", why));
            addEvents(json.putArray("events"), c.events(), format, values);
            addEffects(json, entities.map(all -> all.effects(c)).orElse(c.effects()));
            addFeed(json, c.feed(), feed);
            c.effects().acknowledged().ifPresent(a -> addSender(json, a));
            for (Sent each : c.effects().sent()) {
                if (values.isFull()) break;
                ObjectNode sent = json.withArray("sent").addObject().put("outbox", each.outbox());
                if (Envelope.isToPartition(each.outbox())) {
                    sent.put("to", Envelope.receiverOf(each.outbox()));
                }
                addEntity(sent, each.outbox(), each.command());
                sent.set("command", values.decoded(each.command(), codec::decodeCommand));
                each.failure().ifPresent(cause -> json.put("rejection", cause.error()));
            }
            encoded =
                    Stream.of(
                                    c.events().stream(),
                                    Stream.of(c.reply()),
                                    c.effects().sent().stream().map(Sent::command))
                            .flatMap(all -> all)
                            .toList();
        } else {
            json.put("kind", "internal").set("content", values.of(LogLines.entry(entry)));
        }
        return new Page.Item(with(json, entry.metadata()), encoded, entry.stampMillis());
    }

    /** The entry of a repeated message decides nothing, and its reply is not the machine's. */
    private static boolean isReceipt(Content.Decided c) {
        return c.events().isEmpty()
                && c.effects().isEmpty()
                && c.session().isEmpty()
                && c.commandType().isEmpty()
                && c.reply().size() < RECEIPT_BYTES_MAX
                && c.reply().utf8().matches("\\d+/\\d+\\.\\d+");
    }

    private static boolean isMessage(EntryEffects effects) {
        return effects.acknowledged()
                .map(Acknowledgement::outbox)
                .filter(name -> Envelope.holdsCommands(name) && !Envelope.isToPartition(name))
                .filter(
                        name ->
                                !name.startsWith(Streams.KEPT)
                                        && !name.startsWith(OutboxStatus.TABLE))
                .isPresent();
    }

    private static String kind(EntryEffects effects) {
        if (isMessage(effects)) return "message";
        if (effects.acknowledged().isPresent()) return "acknowledgement";
        return effects.fired().isPresent() ? "timer" : "decision";
    }

    private void addEvents(ArrayNode json, List<Payload> stored, int format, ValueJson values) {
        List<Payload> events = entities.map(all -> all.usersEvents(stored)).orElse(stored);
        for (Payload each : events) {
            if (values.isFull()) {
                json.add("… " + (events.size() - json.size()) + " more");
                return;
            }
            json.add(event(each, format, values));
        }
    }

    private JsonNode event(Payload event, int format, ValueJson values) {
        return machine instanceof EventSourcedMachine<?, ?, ?, ?> sourced
                ? values.decoded(
                        event, unwrapped(OldFormats.events(format, sourced.events())::decode))
                : values.of(event);
    }

    private Function<byte[], Object> unwrapped(Function<byte[], Object> decode) {
        return entities.isEmpty() ? decode : decode.andThen(entities.get()::unwrapped);
    }

    private void addEntity(ObjectNode json, String outbox, Payload stored) {
        entities.flatMap(all -> all.idOf(outbox, stored)).ifPresent(id -> json.put("entity", id));
    }

    private String timerName(String key) {
        return entities.isEmpty() ? key : EntityIds.nameOf(key);
    }

    private static void addFeed(ObjectNode json, FeedChange change, Feed feed) {
        change.subscribed().forEach(each -> json.withArray("subscribed").add(each.consumer()));
        for (FeedStream stream : feed.streams()) {
            if (change.appended().stream().anyMatch(each -> each.stream() == stream.number())) {
                Streams.outboxOf(stream.name())
                        .ifPresent(name -> json.withArray("published").add(name));
            }
        }
    }

    /** The ids of erased entities may be personal data, so only their number appears. */
    private static void addDetail(ObjectNode json, Acknowledgement a) {
        switch (a.kind()) {
            case DEAD -> json.put("error", a.cause().error());
            case TAKE -> json.put("events", a.detail().events().size());
            case ERASE -> json.put("entities", a.detail().entities().size()).remove("outbox");
            case REMOVE -> json.remove("event");
            default -> {}
        }
    }

    private static void addSender(ObjectNode json, Acknowledgement position) {
        Envelope.senderOf(position.outbox())
                .ifPresent(
                        from ->
                                json.putObject("received")
                                        .put("from", from)
                                        .put("id", position.upTo().toString()));
    }

    private void addEffects(ObjectNode json, EntryEffects effects) {
        ValueJson values = new ValueJson();
        effects.fired().ifPresent(key -> json.put("timer", timerName(key)));
        if (!effects.scheduled().isEmpty()) {
            Map<String, String> times = new LinkedHashMap<>();
            effects.scheduled()
                    .forEach(timer -> times.put(timerName(timer.key()), time(timer.atMillis())));
            json.set("scheduled", values.of(times));
        }
        if (!effects.cancelled().isEmpty()) {
            json.set(
                    "cancelled",
                    values.of(effects.cancelled().stream().map(this::timerName).toList()));
        }
        if (effects.cancelledOwner().isPresent()) json.put("cancelledAll", true);
        if (!effects.outboxes().isEmpty()) json.set("published", values.of(effects.outboxes()));
        effects.acknowledged()
                .ifPresent(
                        a -> {
                            ObjectNode what =
                                    json.putObject("acknowledged")
                                            .put("outbox", a.outbox())
                                            .put(
                                                    "kind",
                                                    a.kind()
                                                            .name()
                                                            .toLowerCase(Locale.ROOT)
                                                            .replace('_', '-'));
                            boolean whole = a.upTo().equals(EventId.endOf(a.upTo().entry()));
                            what.put("event", (whole ? a.upTo().entry() : a.upTo()).toString());
                            addDetail(what, a);
                        });
    }

    Page.Item of(String outbox, OutboxEvent event) {
        String origin = Envelope.holdsCommands(outbox) ? "" : event.originText();
        ObjectNode json =
                JSON.objectNode()
                        .put("id", event.id().toString())
                        .put("time", time(event.firstStampMillis()))
                        .put("key", event.firstId() + (origin.isEmpty() ? "" : "-" + origin));
        addEntity(json, outbox, event.event());
        json.set(
                "event",
                Envelope.holdsCommands(outbox)
                        ? new ValueJson().decoded(event.event(), machine.codec()::decodeCommand)
                        : event(event.event(), Feature.HIGHEST_FORMAT, new ValueJson()));
        return new Page.Item(
                with(json, event.metadata()), List.of(event.event()), event.stampMillis());
    }

    Page.Item of(String outbox, DeadLetter letter) {
        Page.Item item = of(outbox, letter.event());
        item.json()
                .put("givenUp", time(letter.stampMillis()))
                .put("attempts", letter.cause().attempts())
                .put("error", letter.cause().error());
        return new Page.Item(item.json(), item.encoded(), letter.stampMillis());
    }

    Page.Item of(ScheduledTimer timer) {
        ObjectNode json = JSON.objectNode();
        if (entities.isPresent()) json.put("entity", EntityIds.ownerOf(timer.key()));
        return new Page.Item(
                json.put("key", timerName(timer.key()))
                        .put("time", time(timer.atMillis()))
                        .put("failures", timer.failures()),
                List.of(),
                timer.atMillis());
    }

    private static ObjectNode with(ObjectNode json, Metadata metadata) {
        if (!metadata.isEmpty()) metadata.values().forEach(json.putObject("metadata")::put);
        return json;
    }

    static String time(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }
}
