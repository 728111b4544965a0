package io.ringfence.internal.replica.entity;

import io.ringfence.api.Decision;
import io.ringfence.api.internal.codec.AwaitsUpgrade;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.EntityReply.Repaired;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.Repair;
import io.ringfence.entity.internal.Repair.Replaces;
import io.ringfence.entity.internal.RevisedJson;
import io.ringfence.entity.internal.WholeState;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.internal.replica.entity.EntityEvent.Write;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.SortedMap;

/**
 * One entity during a {@link Repair}. Its old state may be unreadable.
 *
 * @param revision the last one in which the new state may be stored
 * @param floor the earliest such revision
 */
record RepairedEntity<S>(Kind<S, ?, ?, ?> kind, EntityWrite entity, int revision, int floor) {
    Decision<EntityEvent, EntityReply> decide(Repair repair) {
        if (repair instanceof Repair.Import line) return decideImport(line);
        if (repair instanceof Repair.Replace c) {
            require(c.digest());
            return store(Optional.of(kind.states().stored(entity.id(), c.state())));
        }
        if (repair instanceof Repair.Rewrite) {
            boolean earlier = stored().state().length > 0 && stored().revision() < floor;
            return store(Optional.of(stored().state()).filter(any -> earlier).map(RevisedJson::of));
        }
        if (repair instanceof Repair.Erase) {
            entity.setCount(0);
            return stored().exists() || entity.changesCount()
                    ? delete()
                    : Decision.reply(Repaired.UNCHANGED);
        }
        require(((Repair.Delete) repair).digest());
        return delete();
    }

    /** What equals the entity is no change, so a repeated import reaches no watch or history. */
    private Decision<EntityEvent, EntityReply> decideImport(Repair.Import line) {
        boolean hasState = stored().state().length > 0;
        if (keepsEntity(line, hasState)) return Decision.reply(Repaired.UNCHANGED);
        Optional<LineDigest> digest =
                LineDigest.parse(line.digest()).filter(any -> line.replaces() == Replaces.ALWAYS);
        if (digest.isPresent() && !stored().exists()) return Decision.reply(Repaired.GONE);
        if (line.state().isEmpty() && hasState) return Decision.reply(Repaired.STALE);
        Optional<RevisedJson> state =
                line.state()
                        .map(given -> kind.states().stored(entity.id(), given))
                        .filter(given -> !hasState || !isStored(given));
        // Uncorrected timers may have fired, failed or moved since the export, which is not undone.
        Optional<SortedMap<String, Long>> timers =
                line.timers()
                        .filter(given -> digest.filter(d -> d.isOfLineWith(given)).isEmpty())
                        .filter(given -> !given.equals(stored().timers()));
        raiseCount(line.sequence());
        if (state.isEmpty() && timers.isEmpty() && !entity.changesCount()) {
            return Decision.reply(Repaired.UNCHANGED);
        }
        if (digest.isPresent() && isStale(digest.get(), state, timers.isPresent())) {
            return Decision.reply(Repaired.STALE);
        }
        timers.ifPresent(this::replaceTimers);
        return store(state);
    }

    private boolean keepsEntity(Repair.Import line, boolean hasState) {
        return switch (line.replaces()) {
            case NEVER -> line.timers().isPresent() ? stored().exists() : hasState;
            case ALWAYS -> false;
            case IF_LATER ->
                    line.sequence() <= stored().sequence()
                            && (stored().exists() || stored().sequence() > 0);
        };
    }

    private void raiseCount(long sequence) {
        if (sequence <= stored().sequence()) return;
        if (!entity.counts()) {
            // A new group also has the earlier format, until all its members have reported.
            throw AwaitsUpgrade.ofOthers(
                    "a sequence number needs data format 6 (see ringfence status)", null);
        }
        entity.setCount(sequence);
    }

    /** Compares the values, because an idle entity has the JSON of the release that wrote it. */
    private boolean isStored(RevisedJson given) {
        if (Arrays.equals(given.stored(), stored().state())) return true;
        WholeState<S> own = WholeState.of(kind, entity.id(), stored().state());
        if (own.unreadable().isPresent()) return false;
        RevisedJson old = RevisedJson.of(stored().state());
        return old.revision() == given.revision()
                ? Arrays.equals(withAllFields(old), withAllFields(given))
                : own.json().equals(WholeState.of(kind, entity.id(), given.stored()).json());
    }

    private byte[] withAllFields(RevisedJson state) {
        return kind.states().withAllFields(entity.id(), state);
    }

    /** An uncorrected state that differs from its entity has a conversion that was corrected. */
    private boolean isStale(LineDigest digest, Optional<RevisedJson> state, boolean setsTimers) {
        return !digest.state().equals(stored().digest())
                || (setsTimers && !digest.isOfTimersOf(stored()))
                || state.filter(any -> digest.isOfConversion())
                        .map(this::withAllFields)
                        .filter(digest::isOfConversionTo)
                        .isPresent();
    }

    private void replaceTimers(SortedMap<String, Long> timers) {
        if (!timers.isEmpty() && !kind.hasTimers()) {
            throw new IllegalArgumentException(
                    "the kind %s does not override onTimer: override it, or import no timers"
                            .formatted(kind.name()));
        }
        for (String name : stored().timers().keySet()) {
            if (!timers.containsKey(name)) entity.cancel(name);
        }
        timers.forEach(
                (name, atMillis) -> {
                    if (atMillis.equals(stored().timers().get(name))) return;
                    entity.schedule(name, Instant.ofEpochMilli(atMillis), 0);
                });
    }

    private void require(String digest) {
        if (!stored().exists()) {
            throw new IllegalArgumentException(
                    "the entity "
                            + entity.id()
                            + " does not exist: check its key, or create it with ringfence import");
        }
        if (digest.isEmpty() || digest.equals(stored().digest())) return;
        throw new IllegalArgumentException(
                "the entity %s has changed, and its digest is now %s: inspect it again"
                        .formatted(entity.id(), stored().digest()));
    }

    /** Without a state, it stores only the timers. */
    private Decision<EntityEvent, EntityReply> store(Optional<RevisedJson> given) {
        byte[] state = given.map(this::written).orElse(stored().state());
        boolean same = Arrays.equals(state, stored().state());
        if (same
                && !entity.changesTimers()
                && !entity.changesCount()
                && entity.effects().isEmpty()) {
            return Decision.reply(Repaired.UNCHANGED);
        }
        EntityEvent event = entity.event(Frames.NONE, same ? Write.TIMERS : Write.PUT, state);
        return entity.effects().persist(event, Repaired.CHANGED);
    }

    /**
     * Until a rewrite, an earlier revision is kept, as by a restore, so that a corrected conversion
     * reaches it.
     */
    private byte[] written(RevisedJson given) {
        if (given.revision() >= floor && given.revision() <= revision) return given.stored();
        S state = kind.states().read(entity.id(), given);
        return kind.states().write(entity.id(), state, revision, stored().state());
    }

    private Decision<EntityEvent, EntityReply> delete() {
        entity.cancelAll();
        Write write = stored().state().length > 0 ? Write.DELETE : Write.TIMERS;
        Repaired reply = stored().exists() ? Repaired.CHANGED : Repaired.UNCHANGED;
        return entity.effects().persist(entity.event(Frames.NONE, write, Frames.NONE), reply);
    }

    private StoredEntity stored() {
        return entity.stored();
    }
}
