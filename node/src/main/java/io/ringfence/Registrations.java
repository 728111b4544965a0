package io.ringfence;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The tasks and outbox handlers of a hosted group, across actor systems. Thread-safe. */
final class Registrations<C, R> {
    private final List<Entry> all = new ArrayList<>();
    private Optional<GroupHandle<C, R>> handle = Optional.empty();

    private final class Entry {
        private final Function<GroupHandle<C, R>, Registration> registering;
        private Registration current = () -> {};

        Entry(Function<GroupHandle<C, R>, Registration> registering) {
            this.registering = registering;
        }

        void moveTo(GroupHandle<C, R> next) {
            current.close();
            current = registering.apply(next);
        }
    }

    synchronized Registration add(Function<GroupHandle<C, R>, Registration> registering) {
        Entry entry = new Entry(registering);
        handle.ifPresent(entry::moveTo);
        all.add(entry);
        return () -> remove(entry);
    }

    private synchronized void remove(Entry entry) {
        all.remove(entry);
        entry.current.close();
    }

    /** Registers everything with the handle of a new actor system. */
    synchronized void moveTo(GroupHandle<C, R> next) {
        handle = Optional.of(next);
        all.forEach(entry -> entry.moveTo(next));
    }
}
