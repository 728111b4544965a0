package io.ringfence.spring;

import io.ringfence.fence.internal.FenceTable;
import io.ringfence.outbox.internal.Transactions;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;

/**
 * Runs the transactions of a {@code jdbc} outbox by the application's transaction manager, so that
 * {@code JdbcTemplate}, JPA and {@code @Transactional} take part in them.
 */
final class SpringTransactions implements Transactions {
    private static final TransactionDefinition NEW =
            new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_REQUIRES_NEW);

    private final ListableBeanFactory beans;
    private final Map<DataSource, PlatformTransactionManager> managers = new ConcurrentHashMap<>();

    private SpringTransactions(ListableBeanFactory beans) {
        this.beans = beans;
    }

    static Transactions of(ListableBeanFactory beans) {
        return new SpringTransactions(beans);
    }

    @Override
    public <T> T run(DataSource database, FenceTable.Work<T> work) throws SQLException {
        PlatformTransactionManager manager = managers.computeIfAbsent(database, this::managerOf);
        TransactionStatus transaction = manager.getTransaction(NEW);
        T result;
        try {
            result = work.on(DataSourceUtils.getConnection(database));
        } catch (Throwable e) {
            try {
                manager.rollback(transaction);
            } catch (RuntimeException another) {
                e.addSuppressed(another);
            }
            throw e;
        }
        manager.commit(transaction);
        return result;
    }

    /**
     * The managers of JDBC and of JPA both have the property {@code dataSource}, but no common type
     * with it.
     */
    private PlatformTransactionManager managerOf(DataSource database) {
        for (PlatformTransactionManager each :
                beans.getBeansOfType(PlatformTransactionManager.class).values()) {
            BeanWrapper properties = new BeanWrapperImpl(each);
            if (properties.isReadableProperty("dataSource")
                    && database.equals(properties.getPropertyValue("dataSource"))) return each;
        }
        return new JdbcTransactionManager(database);
    }
}
