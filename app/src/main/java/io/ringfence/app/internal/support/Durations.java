package io.ringfence.app.internal.support;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValueFactory;
import java.time.Duration;

/** Reads the durations of options. */
public final class Durations {
    private Durations() {}

    /**
     * Parses a HOCON duration, which must have a unit.
     *
     * @throws CommandFailure when the text is not a duration
     */
    public static Duration parse(String text) {
        if (text.matches("[\\d.]+")) {
            throw new CommandFailure(
                    Exit.USAGE,
                    "'%1$s' is a time without a unit: write %1$ss or %1$sms".formatted(text));
        }
        try {
            return ConfigValueFactory.fromAnyRef(text).atKey("t").getDuration("t");
        } catch (ConfigException e) {
            throw new CommandFailure(
                    Exit.USAGE, "'" + text + "' is not a duration such as 500ms or 5s");
        }
    }
}
