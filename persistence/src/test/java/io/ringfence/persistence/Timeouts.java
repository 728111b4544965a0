package io.ringfence.persistence;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;

/** Settings with which no test mistakes a busy machine for a database that is down. */
final class Timeouts {
    private static final String SETTINGS =
            """
            driver { connectTimeout = "30", loginTimeout = "30", socketTimeout = "60" }
            driver.options = "-c statement_timeout=50000"
            akka-persistence-jdbc.shared-databases.ringfence.db {
              connectionTimeout = 30000
              properties = ${driver}
            }
            ringfence {
              journal { circuit-breaker.call-timeout = 60 s, recovery-event-timeout = 60 s }
              snapshot-store.circuit-breaker.call-timeout = 60 s
              chunk-store { connection-timeout = 10 s, properties = ${driver} }
              session-lock.properties = ${driver}
            }
            """;

    static final Config GENEROUS = ConfigFactory.parseString(SETTINGS).resolve();

    private Timeouts() {}
}
