package io.ringfence.architecture;

import static com.tngtech.archunit.core.domain.JavaModifier.PUBLIC;
import static io.ringfence.architecture.PackagesTest.PRODUCT;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMember;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The public types outside of internal packages are the API, and the Javadoc shows them all. */
@Tag("ci")
class ApiSurfaceTest {
    private final List<JavaClass> api = PRODUCT.stream().filter(ApiSurfaceTest::isApi).toList();

    private static boolean isInternal(JavaClass type) {
        return type.getPackageName().matches("io\\.ringfence\\b.*\\.(internal|proto)\\b.*");
    }

    private static boolean isApi(JavaClass type) {
        return !isInternal(type)
                && type.getModifiers().contains(PUBLIC)
                && type.getEnclosingClass().map(ApiSurfaceTest::isApi).orElse(true);
    }

    /** A type that no program of the manual needs belongs into an internal package. */
    @Test
    void theApiStaysSmall() {
        assertThat(api).filteredOn(JavaClass::isTopLevelClass).hasSizeBetween(100, 170);
    }

    @Test
    void noPublicMemberNamesAnInternalType() {
        List<JavaMember> members =
                api.stream()
                        .flatMap(type -> type.getMembers().stream())
                        .filter(member -> member.getModifiers().contains(PUBLIC))
                        .toList();
        assertThat(members)
                .isNotEmpty()
                .filteredOn(
                        member ->
                                member.getAllInvolvedRawTypes().stream()
                                        .anyMatch(ApiSurfaceTest::isInternal))
                .as("put these behind a Facade")
                .isEmpty();
    }
}
