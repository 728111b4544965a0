package io.ringfence.style;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A team that embeds entities reads its pages without learning the rest of Ringfence. */
class EntityPagesTest {
    private static final String PAGES =
            "README.md|docs/(concepts|promises)\\.md|docs/(use|operate)/.*";
    private static final String LINK = "\\[[^\\[\\]]*]\\([^)\\s]*\\)";
    private static final String FOREIGN =
            "\\b(StateMachine|EventSourced|[Pp]artitioned\\w*|[Rr]egistry\\w*|key-value\\s+store"
                    + "|AtomicCounter|Suite|[Ff]ormats?\\s+\\d+)\\b";

    @Test
    void otherStateMachinesTheRegistryAndFormatNumbersAppearOnlyInLinks() {
        assertThat(Pages.manual())
                .filteredOn(page -> page.matches(PAGES))
                .hasSizeGreaterThan(20)
                .allSatisfy(page -> assertThat(foreign(Pages.text(page))).as(page).isEmpty());
    }

    @Test
    void onlyLinksAreExempt() {
        assertThat(foreign("The registry, [`EventSourced`](a.md), `MeterRegistry`, data format\n5"))
                .containsExactly("registry", "format\n5");
    }

    private static List<String> foreign(String text) {
        return Pages.found(FOREIGN, text.replaceAll(LINK, ""));
    }
}
