package io.ringfence.entity.internal;

import io.ringfence.api.EventCodec;
import io.ringfence.api.JsonCodec;
import io.ringfence.api.internal.MachineOfKinds;
import io.ringfence.api.internal.codec.JsonSource;
import io.ringfence.entity.internal.encoding.Deflated;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.protocol.Payload;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Writes a command or a reply as a JSON object whose only field is named like its kind, such as
 * {@code {"account":{"Open":{"name":"ann"}}}}. Queries of the adapter are in the field {@code @},
 * an {@link Awaited} command is in {@code await:account}, and {@link IfExists} in {@code if
 * exists:account}. An {@link Idempotent} command has {@code key HASH:} before its kind. Each
 * replica encodes a state for each write, so states are frames, which start with the byte 1. A
 * reply that comes with a state is a further frame, which earlier builds ignore. A {@link Repair}
 * is in a field whose name an earlier build reports as an unknown kind.
 */
final class EntityCodec implements MachineOfKinds.Commands<Object, EntityReply> {
    private static final String QUERY = "@";
    private static final String AWAITED = "await:";
    private static final String IDEMPOTENT = "key ";
    private static final String IF_EXISTS = "if exists:";
    private static final String REPAIR = "import or repair";
    private static final String LARGE_REPAIR = "large import or repair";

    /** Exported JSON has all blank fields, so it can exceed a command although its state fits. */
    private static final int PLAIN_REPAIR_BYTES_MAX = 64 << 10;

    private static final int REPAIR_BYTES_MAX = 2 * JsonSource.BYTES_MAX;

    private static final EventCodec<EntityQuery> QUERIES = JsonCodec.events(EntityQuery.class);
    private static final byte[] STATE = {'S'};
    private static final byte[] DELETED = {'D'};
    private static final byte[] PAGE = {'P'};
    private static final byte[] REPAIRED = {'R'};
    private static final byte[] YES = {1};
    private static final String MORE_AFTER = ">";
    private static final ByteBuffer SCAN = ByteBuffer.wrap(Frames.bytes("{\"@\":{\"Scan\":"));

    private static final ByteBuffer LARGE =
            ByteBuffer.wrap(Frames.bytes("{\"" + LARGE_REPAIR + "\":"));

    private record Field(String name, byte[] json) {}

    private final Kinds kinds;

    EntityCodec(Kinds kinds) {
        this.kinds = kinds;
    }

    @Override
    public byte[] encodeCommand(Object command) {
        if (command instanceof EntityQuery query) return object(QUERY, QUERIES.encode(query));
        if (command instanceof Repair repair) {
            byte[] bytes = repair.bytes();
            if (bytes.length > REPAIR_BYTES_MAX) {
                throw new IllegalArgumentException(
                        "the JSON of the entity has more than %d bytes: split the entity"
                                .formatted(REPAIR_BYTES_MAX));
            }
            return bytes.length <= PLAIN_REPAIR_BYTES_MAX
                    ? object(REPAIR, bytes)
                    : object(LARGE_REPAIR, Deflated.of(bytes));
        }
        if (command instanceof Awaited awaited) return ofKind(AWAITED, awaited.value());
        if (command instanceof IfExists asked) return ofKind(IF_EXISTS, asked.query());
        return ofKind("", command);
    }

    private byte[] ofKind(String prefix, Object command) {
        if (command instanceof Idempotent once) {
            return ofKind(prefix + IDEMPOTENT + once.hash() + ':', once.value());
        }
        Kind<?, ?, ?, ?> kind = kinds.taking(command);
        return object(prefix.concat(kind.name()), kind.encodeCommand(command));
    }

    @Override
    public Object decodeCommand(byte[] bytes) {
        Field field = field(Addressed.of(bytes).map(Addressed::command).orElse(bytes));
        if (field.name().equals(REPAIR)) return Repair.of(field.json());
        if (field.name().equals(LARGE_REPAIR)) {
            return Repair.of(Deflated.restore(field.json(), REPAIR_BYTES_MAX));
        }
        if (field.name().startsWith(AWAITED)) {
            return new Awaited(command(field.name().substring(AWAITED.length()), field.json()));
        }
        if (field.name().startsWith(IF_EXISTS)) {
            String kind = field.name().substring(IF_EXISTS.length());
            return new IfExists(kinds.named(kind).decodeCommand(field.json()));
        }
        if (!field.name().equals(QUERY)) return command(field.name(), field.json());
        EntityQuery query = QUERIES.decode(field.json());
        // Throws for the kind of a later release, so that the rejection asks for an upgrade.
        if (query instanceof EntityQuery.Read read) kinds.ofId(read.id());
        if (query instanceof EntityQuery.Scan scan) kinds.named(scan.kind());
        return query;
    }

    private Object command(String name, byte[] json) {
        if (!name.startsWith(IDEMPOTENT)) return kinds.named(name).decodeCommand(json);
        int end = IDEMPOTENT.length() + Idempotent.HASH_CHARS;
        if (name.indexOf(':') != end) throw malformed();
        return new Idempotent(
                kinds.named(name.substring(end + 1)).decodeCommand(json),
                name.substring(IDEMPOTENT.length(), end));
    }

    /** Decodes nothing, because a replica asks this for each query. */
    static boolean isScan(Payload query) {
        return startsWith(query, SCAN);
    }

    @Override
    public boolean isLargeRepair(Payload command) {
        return startsWith(command, LARGE);
    }

    @Override
    public boolean hasState(Payload reply) {
        return reply.size() > 0 && reply.buffer().get() == STATE.length;
    }

    private static boolean startsWith(Payload bytes, ByteBuffer start) {
        return bytes.size() > start.limit()
                && bytes.buffer().slice().limit(start.limit()).equals(start);
    }

    @Override
    public byte[] encodeReply(EntityReply reply) {
        if (reply instanceof EntityReply.Page page) return encodePage(page);
        if (reply instanceof EntityReply.Repaired repaired) {
            return Frames.join(REPAIRED, encodeRepaired(repaired));
        }
        if (reply instanceof EntityReply.State state) {
            return Frames.join(
                    state.deleted() ? DELETED : STATE, Frames.bytes(state.id()), state.json());
        }
        if (reply instanceof EntityReply.Unchanged both) {
            return Frames.join(
                    STATE,
                    Frames.bytes(both.state().id()),
                    both.state().json(),
                    encodeReply(both.reply()));
        }
        EntityReply.Reply decided = (EntityReply.Reply) reply;
        if (decided.json != null) return object(decided.kind(), decided.json);
        return object(decided.kind(), kinds.named(decided.kind()).encodeReply(decided.value()));
    }

    @Override
    public EntityReply decodeReply(byte[] bytes) {
        if (bytes.length > 0 && bytes[0] == STATE.length) {
            List<byte[]> parts = Frames.split(bytes, 2);
            if (Arrays.equals(parts.get(0), PAGE)) return page(parts);
            if (Arrays.equals(parts.get(0), REPAIRED)) return repaired(parts.get(1));
            var state =
                    new EntityReply.State(
                            Frames.text(parts.get(1)),
                            parts.get(2),
                            Arrays.equals(parts.get(0), DELETED));
            return parts.size() == 3
                    ? state
                    : new EntityReply.Unchanged(reply(parts.get(3)), state);
        }
        return reply(bytes);
    }

    /** See {@link EntityReply.Reply#within}. */
    static byte[] replyWithin(byte[] bytes, int bytesMax) {
        if (bytes.length > 0 && bytes[0] == STATE.length) {
            List<byte[]> parts = Frames.split(bytes, 2);
            boolean unchanged = parts.size() == 4 && Arrays.equals(parts.get(0), STATE);
            return unchanged ? replyWithin(parts.get(3), bytesMax) : Frames.NONE;
        }
        if (bytes.length == 0 || bytes[0] != '{') return Frames.NONE;
        Field field = field(bytes);
        if (field.json().length <= bytesMax) return bytes;
        return object(field.name(), Frames.bytes("\"… " + field.json().length + " bytes\""));
    }

    /** The user's JSON in an encoded command or reply. */
    static String valueOf(byte[] object) {
        return Frames.text(field(object).json());
    }

    @SuppressWarnings("EnumOrdinal") // the enum says that its order is encoded
    private static byte[] encodeRepaired(EntityReply.Repaired repaired) {
        return repaired == EntityReply.Repaired.UNCHANGED
                ? Frames.NONE
                : new byte[] {(byte) repaired.ordinal()};
    }

    @SuppressWarnings("EnumOrdinal") // the enum says that its order is encoded
    private static EntityReply.Repaired repaired(byte[] code) {
        return EntityReply.Repaired.values()[code.length == 0 ? 0 : code[0]];
    }

    private static byte[] encodePage(EntityReply.Page page) {
        List<byte[]> parts = new ArrayList<>(List.of(PAGE, more(page)));
        for (EntityReply.Page.Item item : page.items()) {
            parts.add(Frames.bytes(item.key()));
            parts.add(item.value());
        }
        return Frames.join(parts.toArray(byte[][]::new));
    }

    /** The last key is written only if no item has it, so a page of one item is no larger. */
    private static byte[] more(EntityReply.Page page) {
        if (!page.more()) return Frames.NONE;
        boolean plain = page.equals(new EntityReply.Page(page.items(), true));
        return plain ? YES : Frames.bytes(MORE_AFTER + page.lastKey());
    }

    private static EntityReply.Page page(List<byte[]> parts) {
        List<EntityReply.Page.Item> items = new ArrayList<>();
        for (int i = 2; i < parts.size(); i += 2) {
            items.add(new EntityReply.Page.Item(Frames.text(parts.get(i)), parts.get(i + 1)));
        }
        String more = Frames.text(parts.get(1));
        return more.startsWith(MORE_AFTER)
                ? new EntityReply.Page(items, true, more.substring(MORE_AFTER.length()))
                : new EntityReply.Page(items, !more.isEmpty());
    }

    private EntityReply.Reply reply(byte[] bytes) {
        Field field = field(bytes);
        return new EntityReply.Reply(
                field.name(), kinds.named(field.name()).decodeReply(field.json()));
    }

    /** The name of a kind is ASCII, and needs no escapes. */
    private static byte[] object(String name, byte[] json) {
        byte[] bytes = new byte[name.length() + json.length + 5];
        int at = 0;
        bytes[at++] = '{';
        bytes[at++] = '"';
        for (int i = 0; i < name.length(); i++) bytes[at++] = (byte) name.charAt(i);
        bytes[at++] = '"';
        bytes[at++] = ':';
        System.arraycopy(json, 0, bytes, at, json.length);
        bytes[bytes.length - 1] = '}';
        return bytes;
    }

    /** Leaves the value to the codec of its kind, which has faster ways than a JSON parser. */
    private static Field field(byte[] bytes) {
        int name = after('"', bytes, after('{', bytes, 0));
        int quote = name;
        while (quote < bytes.length && bytes[quote] != '"') quote++;
        int value = after(':', bytes, quote + 1);
        int end = bytes.length - 1;
        while (isSpace(bytes[end])) end--;
        if (bytes[end] != '}') throw malformed();
        return new Field(
                new String(bytes, name, quote - name, StandardCharsets.UTF_8),
                Arrays.copyOfRange(bytes, value, end));
    }

    private static int after(char expected, byte[] bytes, int from) {
        int at = from;
        while (at < bytes.length && isSpace(bytes[at])) at++;
        if (at >= bytes.length || bytes[at] != expected) throw malformed();
        return at + 1;
    }

    private static boolean isSpace(byte b) {
        return b == ' ' || b == '\n' || b == '\r' || b == '\t';
    }

    private static IllegalArgumentException malformed() {
        return new IllegalArgumentException(
                "expected a JSON object whose only field is named like a kind of entity");
    }

    /** Equal for the same types, so that the clients of one kind share their actors. */
    @Override
    public boolean equals(Object other) {
        return other instanceof EntityCodec that && kinds.types().equals(that.kinds.types());
    }

    @Override
    public int hashCode() {
        return kinds.types().hashCode();
    }
}
