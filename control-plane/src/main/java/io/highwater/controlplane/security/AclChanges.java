package io.highwater.controlplane.security;

import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.image.loader.LoaderManifestType;
import org.apache.kafka.image.publisher.MetadataPublisher;
import org.apache.kafka.server.fault.FaultHandler;

/** Applies changes of ACLs from the metadata log. */
final class AclChanges implements MetadataPublisher {
    private final CurrentAcls acls;
    private final FaultHandler faults;
    private boolean loaded;

    AclChanges(CurrentAcls acls, FaultHandler faults) {
        this.acls = acls;
        this.faults = faults;
    }

    @Override
    public String name() {
        return "highwater-acl-changes";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
        boolean onlyChanges = loaded && manifest.type() != LoaderManifestType.SNAPSHOT;
        if (onlyChanges && delta.aclsDelta() == null) {
            return;
        }
        loaded = false;
        try {
            if (onlyChanges) {
                acls.change(before -> before.changed(delta.aclsDelta().changes()));
            } else {
                acls.change(before -> before.loaded(newImage.acls().acls()));
            }
            loaded = true;
        } catch (RuntimeException invalid) {
            RuntimeException unused = faults.handleFault("ACLs could not be read", invalid);
        }
        if (onlyChanges && !loaded) {
            // Without these changes, an ACL that was removed would still hold.
            onMetadataUpdate(delta, newImage, manifest);
        }
    }

    @Override
    public void close() {}
}
