package io.ringfence.internal.replica.entity;

import io.ringfence.entity.internal.Addressed;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.DeadLetter;
import io.ringfence.protocol.internal.effects.Sent;
import io.ringfence.protocol.internal.log.Content;
import java.util.List;
import java.util.Optional;

/**
 * What a history keeps of a decision's outcome besides its events and its state. Events explain a
 * decision, so only a command without events keeps its reply and its messages. It is part of the
 * data format, as {@link FeedEntries} are.
 *
 * @param reply empty for a message, whose reply no entry has
 * @param rejection of a command, or of a message, which is then parked
 */
public record KeptOutcome(Payload reply, List<Sent> sent, Optional<String> rejection) {
    /** A reply may be the whole state, of which a history keeps no copy unless it changes. */
    private static final int REPLY_BYTES_MAX = 2 << 10;

    /** The same for an entry of the log and for its copy in the feed. */
    public static KeptOutcome of(Content.Decided content, boolean hasEvents) {
        // An entry without the command's type may have had events that its leader did not log.
        if (hasEvents || content.commandType().isEmpty()) {
            return new KeptOutcome(Payload.EMPTY, List.of(), content.refusal());
        }
        List<Sent> sent = content.effects().sent();
        Optional<String> parked =
                sent.stream()
                        .flatMap(each -> each.failure().stream())
                        .map(DeadLetter.Cause::error)
                        .findFirst();
        if (parked.isPresent()) return new KeptOutcome(Payload.EMPTY, List.of(), parked);
        byte[] reply = EntityReply.Reply.within(content.reply().toByteArray(), REPLY_BYTES_MAX);
        return new KeptOutcome(Payload.wrap(reply), sent, content.refusal());
    }

    /** Empty also for a kind without replies. */
    public Optional<String> replyJson() {
        if (reply.size() == 0) return Optional.empty();
        return Optional.of(EntityReply.Reply.json(reply.toByteArray()))
                .filter(json -> !json.equals("null"));
    }

    /** Without the messages of earlier data formats, which do not name their receivers. */
    public List<Addressed> messages() {
        return sent.stream()
                .flatMap(each -> Addressed.of(each.command().toByteArray()).stream())
                .toList();
    }

    int sizeBytes() {
        int bytes = reply.size() + rejection.map(String::length).orElse(0);
        for (int i = 0; i < sent.size(); i++) bytes += sent.get(i).command().size();
        return bytes;
    }
}
