package io.highwater.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.controlplane.MetadataIdentity.Registration;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MetadataIdentityTest {
    private static final Uuid OLD = new Uuid(7, 1);
    private static final Uuid NEW = new Uuid(7, 2);

    /** The earlier metadata end at offset 100. Each row also fails once the logs contradict each other. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
        # what has happened,                           same process, directory, topic; continues
        nothing,                                       true,  true,  true,  true
        all topics deleted,                            true,  true,  false, true
        a restart,                                     false, true,  true,  true
        all data disks lost; or a restore,             false, false, true,  false
        the metadata lost,                             false, true,  false, false
        an empty successor that has run for long,      false, false, false, false
        """)
    void continuityNeedsEvidenceAndNoContradiction(
            String what, boolean process, boolean directory, boolean topic, boolean continues) {
        Registration old = new Registration(OLD, 10);
        MetadataIdentity earlier = new MetadataIdentity(100, Set.of(old), Set.of(OLD), Set.of(OLD));
        for (long offset : List.of(99L, 200L)) {
            for (long registeredAt : List.of(100L, 101L)) {
                Registration other = new Registration(NEW, registeredAt);
                MetadataIdentity later = new MetadataIdentity(
                        offset,
                        process ? Set.of(old, other) : Set.of(other),
                        Set.of(directory ? OLD : NEW),
                        Set.of(topic ? OLD : NEW));

                assertThat(later.continues(earlier))
                        .as("%s: %s", what, later)
                        .isEqualTo(continues && offset > 100 && registeredAt > 100);
            }
        }
    }

    @Test
    void aClusterWithoutTopicsIsKnownByItsDirectories() {
        MetadataIdentity earlier = new MetadataIdentity(1, Set.of(), Set.of(OLD), Set.of());

        assertThat(new MetadataIdentity(2, Set.of(), Set.of(OLD), Set.of()).continues(earlier))
                .isTrue();
        assertThat(new MetadataIdentity(2, Set.of(), Set.of(NEW), Set.of()).continues(earlier))
                .isFalse();
    }
}
