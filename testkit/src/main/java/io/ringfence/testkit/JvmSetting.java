package io.ringfence.testkit;

import java.nio.charset.Charset;
import java.util.List;
import java.util.Locale;
import java.util.TimeZone;

/** A JVM setting that may differ between nodes: its name in messages, and its JVM options. */
record JvmSetting(String name, List<String> options) {
    /** Two environments that differ in every setting. */
    static final List<List<JvmSetting>> ENVIRONMENTS =
            List.of(
                    List.of(
                            hashCodes(0),
                            locale("tr", "TR"),
                            timeZone("Pacific/Apia"),
                            charset("ISO-8859-1")),
                    List.of(
                            hashCodes(3),
                            locale("ar", "EG"),
                            timeZone("America/St_Johns"),
                            charset("US-ASCII")));

    /** How HotSpot computes the hash codes of objects without their own. 5 is the default. */
    private static JvmSetting hashCodes(int mode) {
        return new JvmSetting("other hash codes of objects", List.of("-XX:hashCode=" + mode));
    }

    private static JvmSetting locale(String language, String country) {
        return new JvmSetting(
                "the locale " + language + "-" + country,
                List.of("-Duser.language=" + language, "-Duser.country=" + country));
    }

    private static JvmSetting timeZone(String id) {
        return new JvmSetting("the time zone " + id, List.of("-Duser.timezone=" + id));
    }

    private static JvmSetting charset(String name) {
        return new JvmSetting("the default charset " + name, List.of("-Dfile.encoding=" + name));
    }

    /** The settings of this JVM. Later options on a command line take precedence. */
    static List<JvmSetting> current() {
        Locale locale = Locale.getDefault();
        return List.of(
                locale(locale.getLanguage(), locale.getCountry()),
                timeZone(TimeZone.getDefault().getID()),
                charset(Charset.defaultCharset().name()));
    }
}
