package io.highwater.broker.boot;

import io.highwater.broker.config.InvalidSettingException;
import io.highwater.controlplane.access.PluginFailure;
import java.util.function.Supplier;

/** The broker cannot start because of its configuration or environment. The message is one sentence. */
public final class StartRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public StartRefusedException(String sentence) {
        super(sentence);
    }

    public StartRefusedException(String sentence, Throwable cause) {
        super(sentence, cause);
    }

    /** With the reason of a failure. If a plugin or one of its classes is missing, also with the remedy. */
    static StartRefusedException of(Throwable failure) {
        String reason = Reason.of(failure);
        String remedy = PluginFailure.missingClass(failure) == null ? "" : PluginFailure.reason(failure);
        return new StartRefusedException(reason.contains(remedy) ? reason : reason + " (" + remedy + ")", failure);
    }

    /** Secures a listener, or a part of the node that uses its settings. */
    static <T> T unlessSecured(String listener, Supplier<T> secure) {
        try {
            return secure.get();
        } catch (InvalidSettingException e) {
            throw of(e); // names its setting, which may be that of another listener
        } catch (Exception | Error e) {
            throw new StartRefusedException(
                    "listener " + listener + " cannot be secured: " + PluginFailure.reason(e), e);
        }
    }
}
