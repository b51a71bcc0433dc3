package io.highwater.controlplane.access;

import org.apache.kafka.server.authorizer.internals.CidrUtils;
import org.apache.kafka.server.common.MetadataVersion;
import org.jspecify.annotations.Nullable;

/** The controller's rules for the host of a new ACL. CreateAcls has no way to only validate. */
public final class AclHosts {
    private AclHosts() {}

    /** Why a cluster at this level of {@code metadata.version} refuses the host, as a clause; null if it takes it. */
    public static @Nullable String whyRefused(String host, short metadataLevel) {
        if (!host.contains("/")) {
            return host.isEmpty() ? "it is empty" : null;
        }
        if (metadataLevel < MetadataVersion.IBP_4_4_IV1.featureLevel()) {
            return "a range of addresses needs metadata.version " + MetadataVersion.IBP_4_4_IV1;
        }
        try {
            CidrUtils.validate(host);
            return null;
        } catch (IllegalArgumentException e) {
            return "it is no range of addresses, such as 10.0.0.0/8";
        }
    }
}
