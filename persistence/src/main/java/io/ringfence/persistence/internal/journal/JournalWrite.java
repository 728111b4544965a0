package io.ringfence.persistence.internal.journal;

import akka.actor.ActorRef;
import akka.persistence.AtomicWrite;
import akka.persistence.JournalProtocol.WriteMessageFailure;
import akka.persistence.JournalProtocol.WriteMessageSuccess;
import akka.persistence.JournalProtocol.WriteMessages;
import akka.persistence.JournalProtocol.WriteMessagesFailed;
import akka.persistence.JournalProtocol.WriteMessagesSuccessful$;
import akka.persistence.PersistentEnvelope;
import akka.persistence.PersistentRepr;
import java.util.List;
import java.util.function.Consumer;
import scala.jdk.javaapi.CollectionConverters;

/** One actor's write request to the journal. Sends the responses to that actor. */
record JournalWrite(WriteMessages request, List<JournalInsert.Row> rows) {
    long bytes() {
        long bytes = 0;
        for (JournalInsert.Row row : rows) bytes += row.payload().length;
        return bytes;
    }

    void succeeded(ActorRef journal) {
        ActorRef writer = request.persistentActor();
        writer.tell(WriteMessagesSuccessful$.MODULE$, journal);
        forEach(event -> writer.tell(new WriteMessageSuccess(event, id()), event.sender()));
    }

    /** The write failed, or its outcome is unknown. */
    void failed(Exception why, ActorRef journal) {
        ActorRef writer = request.persistentActor();
        writer.tell(new WriteMessagesFailed(why, request.messages().size()), journal);
        forEach(event -> writer.tell(new WriteMessageFailure(event, why, id()), event.sender()));
    }

    private int id() {
        return request.actorInstanceId();
    }

    private void forEach(Consumer<PersistentRepr> action) {
        for (PersistentEnvelope envelope : CollectionConverters.asJava(request.messages())) {
            CollectionConverters.asJava(((AtomicWrite) envelope).payload()).forEach(action);
        }
    }
}
