package io.ringfence.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.internal.replica.config.Settings;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The released settings and commands still exist. They are listed in {@code resources/released};
 * for a release, {@code -Drewrite} replaces the lists. {@code ReleasedApiIT} checks the Java API.
 */
class ReleasedNamesTest {

    @Test
    void settingsAreRead() throws IOException {
        List<String> settings = ReleasedList.SETTINGS.lines(SettingNames::offered);
        assertThat(SettingNames.unread(settings))
                .as("settings of the release that nothing reads")
                .isEmpty();
    }

    @Test
    void settingsAreTaken() throws IOException {
        Config settings =
                ConfigFactory.parseString(
                        String.join("\n", ReleasedList.SETTINGS.lines(SettingNames::offered)));
        Config replica = ConfigFactory.parseString("ringfence.replica = r1");
        Config config = RingfenceConfig.load(replica.withFallback(settings));
        assertThatCode(() -> RingfenceConfig.check(config)).doesNotThrowAnyException();
        assertThatCode(() -> Settings.of(config)).doesNotThrowAnyException();
    }

    @Test
    void aSettingThatNothingReadsIsFound() {
        List<String> settings =
                List.of("ringfence.leader.window = 4", "ringfence.leader.windowpane = 4");
        assertThat(SettingNames.unread(settings)).containsExactly("ringfence.leader.windowpane");
    }

    @Test
    void commandsAndOptionsAreThere() throws IOException {
        List<String> offered = CommandNames.offered();
        assertThat(offered)
                .as("commands, their options and parameters")
                .containsAll(ReleasedList.COMMANDS.lines(() -> offered));
    }

    @Test
    void onlyTheEntryPointsOfTheAppAreOutsideInternalPackages() {
        List<String> offered =
                new ClassFileImporter()
                                .withImportOption(new ImportOption.DoNotIncludeTests())
                                .withImportOption(location -> !location.contains("-tests.jar"))
                                .importPackages("io.ringfence.app")
                                .stream()
                                .filter(ReleasedNamesTest::isVisible)
                                .map(JavaClass::getName)
                                .filter(name -> !name.contains(".internal."))
                                .sorted()
                                .toList();
        assertThat(offered)
                .as("move other classes to an internal package")
                .containsExactly("io.ringfence.app.Main", "io.ringfence.app.demo.ClassArchive");
    }

    private static boolean isVisible(JavaClass type) {
        return type.getModifiers().contains(JavaModifier.PUBLIC)
                && type.getEnclosingClass().map(ReleasedNamesTest::isVisible).orElse(true);
    }
}
