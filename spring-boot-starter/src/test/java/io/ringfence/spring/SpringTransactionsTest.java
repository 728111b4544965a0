package io.ringfence.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.persistence.StartupException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.IsolationLevelDataSourceRouter;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;

/** The choice of a transaction manager. {@code SpringExampleIT} runs a handler with Hibernate. */
class SpringTransactionsTest {
    private final DataSource pool = new DriverManagerDataSource();
    private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();

    /** Has a data source, like the manager of JPA, and is not that of JDBC. */
    public static final class Orm implements PlatformTransactionManager {
        private final JdbcTransactionManager jdbc;

        Orm(DataSource database) {
            jdbc = new JdbcTransactionManager(database);
        }

        public DataSource getDataSource() {
            return jdbc.getDataSource();
        }

        @Override
        public TransactionStatus getTransaction(TransactionDefinition definition) {
            return jdbc.getTransaction(definition);
        }

        @Override
        public void commit(TransactionStatus status) {
            jdbc.commit(status);
        }

        @Override
        public void rollback(TransactionStatus status) {
            jdbc.rollback(status);
        }
    }

    private PlatformTransactionManager define(String name, PlatformTransactionManager manager) {
        RootBeanDefinition bean =
                new RootBeanDefinition(PlatformTransactionManager.class, () -> manager);
        bean.setPrimary(name.equals("primary"));
        beans.registerBeanDefinition(name, bean);
        return manager;
    }

    private PlatformTransactionManager chosen(DataSource database) {
        return SpringTransactions.of(beans, "table", database).manager();
    }

    /** The last passes all calls on, also that of {@code equals}, as some tracing proxies do. */
    private List<DataSource> wrappers() {
        IsolationLevelDataSourceRouter routing = new IsolationLevelDataSourceRouter();
        routing.setTargetDataSources(Map.of(TransactionDefinition.ISOLATION_DEFAULT, pool));
        routing.afterPropertiesSet();
        return List.of(
                new TransactionAwareDataSourceProxy(new LazyConnectionDataSourceProxy(pool)),
                new LazyConnectionDataSourceProxy(pool),
                routing,
                (DataSource) new ProxyFactory(pool).getProxy(),
                (DataSource)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {DataSource.class},
                                (proxy, method, arguments) -> method.invoke(pool, arguments)));
    }

    @Test
    void aWrapperHasTheManagerThatWasGivenIt() {
        define("primary", new Orm(new DriverManagerDataSource()));
        for (DataSource wrapper : wrappers()) {
            PlatformTransactionManager own = define("own", new Orm(wrapper));
            assertThat(chosen(wrapper)).isSameAs(own);
        }
    }

    @Test
    void aManagerMayBeAProxyInTheParentContext() {
        Object proxy = new ProxyFactory(new Orm(pool)).getProxy();
        define("traced", (PlatformTransactionManager) proxy);

        assertThat(
                        SpringTransactions.of(new DefaultListableBeanFactory(beans), "table", pool)
                                .manager())
                .isSameAs(proxy);
    }

    @Test
    void anotherDatabaseGetsAManagerOfItsOwn() {
        define("jpa", new Orm(new DriverManagerDataSource()));

        assertThat(chosen(pool)).isInstanceOf(DataSourceTransactionManager.class);
    }

    @Test
    void aWrapperOnOneSideOnlyIsRefusedUnlessTheOtherHasAManager() {
        for (DataSource wrapper : wrappers()) {
            define("jpa", new Orm(pool));
            assertRefused(wrapper, "with the DataSource of JPA");
            define("jpa", new Orm(wrapper));
            assertRefused(pool, "with the DataSource of JPA");
        }

        JdbcTransactionManager jdbc = new JdbcTransactionManager(pool);
        jdbc.setDefaultTimeout(7);
        define("jdbc", jdbc);
        assertThat(chosen(pool)).hasFieldOrPropertyWithValue("defaultTimeout", 7);
    }

    @Test
    void ofSeveralManagersOneMustBeThatOfJpa() {
        define("jdbc", new JdbcTransactionManager(pool));
        PlatformTransactionManager jpa = define("jpa", new Orm(pool));
        assertThat(chosen(pool)).isSameAs(jpa);

        define("second", new Orm(pool));
        assertRefused(pool, "@Primary");
        define("primary", new JdbcTransactionManager(pool));
        assertRefused(pool, "@Primary");
        PlatformTransactionManager primary = define("primary", new Orm(pool));
        assertThat(chosen(pool)).isSameAs(primary);
    }

    private void assertRefused(DataSource database, String remedy) {
        assertThatThrownBy(() -> chosen(database))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll("the bean table", remedy);
    }
}
