package io.ringfence.app.internal.node;

/** Selects Logback's configuration file, without loading Logback. */
public final class LogConfiguration {
    private static final String LOGGING = "logback.configurationFile";

    private LogConfiguration() {}

    /** Call before the first logger is created. Unconfigured, Logback logs everything. */
    public static void useDefault() {
        if (System.getProperty(LOGGING) == null) {
            System.setProperty(LOGGING, "io/ringfence/app/logback.xml");
        }
    }
}
