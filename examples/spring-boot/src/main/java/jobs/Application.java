package jobs;

import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.protocol.ReplicaId;
import java.nio.file.Path;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

@SpringBootApplication
public class Application {
    /** A training run for class data sharing ends without a shutdown, so it gets no database. */
    private static final boolean TRAINING = System.getProperty("spring.context.exit") != null;

    public static void main(String[] arguments) {
        if (TRAINING) System.setProperty("spring.sql.init.mode", "never");
        SpringApplication.run(Application.class, arguments);
    }

    /** Starts an embedded database, unless {@code spring.datasource.url} names one. */
    @Bean
    @ConditionalOnExpression("environment['spring.datasource.url'] == null")
    DataSource dataSource(@Value("${jobs.database:jobs-database}") String at) throws Exception {
        if (TRAINING) return new DriverManagerDataSource();
        var directory = DataDirectory.open(Path.of(at), "jobs", ReplicaId.of("sql"));
        var server = EmbeddedPostgres.start(directory);
        SpringApplication.getShutdownHandlers().add(server::stop);
        var db = server.database();
        return new DriverManagerDataSource(db.jdbcUrl(), db.user(), db.password());
    }
}
