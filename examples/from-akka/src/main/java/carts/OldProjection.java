package carts;

import akka.actor.typed.ActorSystem;
import akka.cluster.sharding.typed.javadsl.ShardedDaemonProcess;
import akka.japi.function.Function;
import akka.persistence.jdbc.query.javadsl.JdbcReadJournal;
import akka.persistence.query.Sequence;
import akka.persistence.typed.PersistenceId;
import akka.projection.Projection;
import akka.projection.ProjectionBehavior;
import akka.projection.ProjectionId;
import akka.projection.eventsourced.EventEnvelope;
import akka.projection.eventsourced.javadsl.EventSourcedProvider;
import akka.projection.jdbc.JdbcSession;
import akka.projection.jdbc.javadsl.JdbcHandler;
import akka.projection.jdbc.javadsl.JdbcProjection;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/**
 * The old service's projection, which writes each event to {@link Summaries} exactly once. It keeps
 * running through the switch, and has gained one line: it skips the events from Ringfence.
 */
final class OldProjection extends JdbcHandler<EventEnvelope<Cart.Event>, OldProjection.Session> {
    static final String NAME = "summaries";

    static void start(ActorSystem<?> system, DataSource database) {
        ShardedDaemonProcess.get(system)
                .init(
                        ProjectionBehavior.Command.class,
                        NAME,
                        OldCart.TAGS.size(),
                        n -> ProjectionBehavior.create(of(OldCart.TAGS.get(n), system, database)),
                        ProjectionBehavior.stopMessage());
    }

    private static Projection<EventEnvelope<Cart.Event>> of(
            String tag, ActorSystem<?> system, DataSource database) {
        return JdbcProjection.exactlyOnce(
                ProjectionId.of(NAME, tag),
                EventSourcedProvider.eventsByTag(system, JdbcReadJournal.Identifier(), tag),
                () -> Session.open(database),
                OldProjection::new,
                system);
    }

    @Override
    public void process(Session session, EventEnvelope<Cart.Event> next) throws SQLException {
        if (WayBack.wrote(session.sql(), ((Sequence) next.offset()).value())) return;
        String cart = PersistenceId.extractEntityId(next.persistenceId());
        Summaries.apply(session.sql(), cart, next.event());
    }

    record Session(Connection sql) implements JdbcSession {
        static Session open(DataSource database) {
            try {
                Connection sql = database.getConnection();
                sql.setAutoCommit(false);
                return new Session(sql);
            } catch (SQLException e) {
                throw new IllegalStateException("cannot connect to the read model", e);
            }
        }

        @Override
        public <T> T withConnection(Function<Connection, T> work) throws Exception {
            return work.apply(sql);
        }

        @Override
        public void commit() throws SQLException {
            sql.commit();
        }

        @Override
        public void rollback() throws SQLException {
            sql.rollback();
        }

        @Override
        public void close() throws SQLException {
            sql.close();
        }
    }
}
