package io.highwater.broker.observe.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

class PasswordLimitTest {
    private final PasswordLimit limit = new PasswordLimit();

    @Test
    void oneAddressDoesNotKeepOutTheOthers() {
        beginAll(address(1));

        assertThat(limit.begin(address(1))).isFalse();
        assertThat(limit.begin(address(2))).isTrue();

        limit.end(address(1));
        assertThat(limit.begin(address(1))).isTrue();
    }

    @Test
    void manyAddressesTogetherHaveALimitToo() {
        for (int i = 0; i < PasswordLimit.IN_ALL / PasswordLimit.FOR_ONE_ADDRESS; i++) {
            beginAll(address(i));
        }

        assertThat(limit.begin(address(100))).isFalse();

        limit.end(address(0));
        assertThat(limit.begin(address(100))).isTrue();
    }

    private void beginAll(InetAddress from) {
        for (int i = 0; i < PasswordLimit.FOR_ONE_ADDRESS; i++) {
            assertThat(limit.begin(from)).isTrue();
        }
    }

    private static InetAddress address(int last) {
        try {
            return InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) last});
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
    }
}
