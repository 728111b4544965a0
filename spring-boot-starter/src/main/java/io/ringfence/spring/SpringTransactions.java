package io.ringfence.spring;

import io.ringfence.fence.internal.FenceTable;
import io.ringfence.fence.internal.OpenConnections;
import io.ringfence.fence.internal.SqlTimeouts;
import io.ringfence.outbox.internal.Transactions;
import io.ringfence.persistence.StartupException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import javax.sql.DataSource;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Runs the transactions of a {@code jdbc} outbox or of a table by the application's transaction
 * manager, so that {@code JdbcTemplate}, JPA and {@code @Transactional} take part in them.
 *
 * @param orm whether the manager is for JPA or the like, whose writes no other manager flushes
 */
@SuppressWarnings("ReferenceEquality") // a proxy that passes equals on is unequal to itself
record SpringTransactions(PlatformTransactionManager manager, DataSource database, boolean orm)
        implements Transactions {
    private static final TransactionDefinition NEW =
            new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
    private static final ThreadLocal<TransactionStatus> RUNNING = new ThreadLocal<>();

    /** Throws {@link StartupException} if it is unclear which manager that bean needs. */
    static SpringTransactions of(ListableBeanFactory beans, String bean, DataSource given) {
        DataSourceTransactionManager own = new DataSourceTransactionManager(given);
        // Each manager replaces a TransactionAwareDataSourceProxy by its target.
        DataSource database = own.getDataSource();
        List<SpringTransactions> all = all(beans);
        List<SpringTransactions> same = all.stream().filter(m -> m.database == database).toList();
        if (same.stream().anyMatch(m -> m.orm)) return ofOrm(beans, bean, same);
        if (same.isEmpty() && all.stream().anyMatch(m -> m.orm && m.isRelatedTo(database))) {
            throw new StartupException(
                    "the bean "
                            + bean
                            + " and JPA have different DataSources, of which one wraps the other."
                            + " Create it with the DataSource of JPA. If the handler does not"
                            + " use JPA, you can instead define a JdbcTransactionManager for its"
                            + " DataSource");
        }
        if (!same.isEmpty()) {
            if (same.get(0).manager.getClass() != JdbcTransactionManager.class) return same.get(0);
            // When a commit loses its connection, that class throws only the rollback's failure.
            BeanUtils.copyProperties(same.get(0).manager, own);
        }
        return new SpringTransactions(own, database, false);
    }

    private static SpringTransactions ofOrm(
            ListableBeanFactory beans, String bean, List<SpringTransactions> same) {
        Object primary = beans.getBeanProvider(PlatformTransactionManager.class).getIfUnique();
        List<SpringTransactions> best = same.stream().filter(m -> m.manager == primary).toList();
        if (best.isEmpty()) best = same.stream().filter(m -> m.orm).toList();
        if (best.size() == 1 && best.get(0).orm) return best.get(0);
        throw new StartupException(
                "several transaction managers have the DataSource of the bean "
                        + bean
                        + ". Make the JPA manager for its handler @Primary, or give each manager a"
                        + " DataSource of its own");
    }

    /** The managers of JDBC and of JPA have the property {@code dataSource}, but no common type. */
    private static List<SpringTransactions> all(ListableBeanFactory beans) {
        List<SpringTransactions> all = new ArrayList<>();
        for (PlatformTransactionManager each :
                BeanFactoryUtils.beansOfTypeIncludingAncestors(
                                beans, PlatformTransactionManager.class)
                        .values()) {
            Object target =
                    Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(each), each);
            BeanWrapper properties = new BeanWrapperImpl(target);
            if (properties.isReadableProperty("dataSource")
                    && properties.getPropertyValue("dataSource") instanceof DataSource database) {
                boolean orm = !(target instanceof DataSourceTransactionManager);
                all.add(new SpringTransactions(each, database, orm));
            }
        }
        return all;
    }

    private boolean isRelatedTo(DataSource other) {
        return wraps(database, other) || wraps(other, database);
    }

    private static boolean wraps(DataSource outer, DataSource inner) {
        if (outer == inner) return true;
        if (outer instanceof DelegatingDataSource d) return wraps(d.getTargetDataSource(), inner);
        if (outer instanceof AbstractRoutingDataSource many) {
            return many.getResolvedDataSources().values().stream().anyMatch(to -> wraps(to, inner));
        }
        try {
            return outer.isWrapperFor(inner.getClass()) && outer.unwrap(inner.getClass()) == inner;
        } catch (SQLException | UnsupportedOperationException doesNotSay) {
            return false;
        }
    }

    @Override
    public <T> T run(SqlTimeouts timeouts, FenceTable.Work<T> work) throws SQLException {
        TransactionStatus transaction = manager.getTransaction(NEW);
        T result;
        RUNNING.set(transaction);
        try {
            Connection sql = DataSourceUtils.getConnection(database);
            if (TransactionSynchronizationManager.isSynchronizationActive()) {
                TransactionSynchronizationManager.registerSynchronization(
                        new End(timeouts.use(sql)));
                result = work.on(sql);
            } else result = timeouts.onNetwork(sql, work);
            // If the flush failed within the commit, a failed rollback would replace its cause.
            transaction.flush();
        } catch (Throwable e) {
            try {
                manager.rollback(transaction);
            } catch (RuntimeException another) {
                e.addSuppressed(another);
            }
            throw e;
        } finally {
            RUNNING.remove();
        }
        manager.commit(transaction);
        return result;
    }

    @Override
    public void flush() {
        RUNNING.get().flush();
    }

    /** Runs after the commit or the rollback, and before the connection returns to its pool. */
    private record End(OpenConnections.Use use) implements TransactionSynchronization {
        @Override
        public void afterCompletion(int status) {
            try {
                use.close();
            } catch (SQLException e) {
                throw new UncategorizedSQLException("restoring the network timeout", null, e);
            }
        }
    }
}
