package io.highwater.broker.config;

import static io.highwater.broker.config.ContradictionsTest.combinedWith;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class TieredSwitchTest {
    private static final String SWITCH = "remote.log.storage.system.enable";
    private static final String STORE = "highwater.tiered.store=file:/mnt/store";

    @Test
    void aStoreSwitchesItOnAndABlankOneDoesNot() {
        assertThat(BrokerConfig.of(combinedWith(STORE)).getBoolean(SWITCH)).isTrue();
        assertThat(BrokerConfig.of(combinedWith("highwater.tiered.store=")).getBoolean(SWITCH))
                .isFalse();
    }

    @Test
    void aStoreThatIsSwitchedOffIsRefused() {
        assertThatThrownBy(() -> BrokerConfig.of(combinedWith(STORE + ";" + SWITCH + "=false")))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContainingAll(SWITCH + "=false", "highwater.tiered.store", "remove one of them");
    }
}
