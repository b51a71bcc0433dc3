package io.highwater.controlplane.format;

import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.ControlPlaneException.Reason;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.format.InitialVoters.Kind;
import io.highwater.controlplane.quorum.StaticConfig;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides with which voters a controller's empty directory is formatted. The directory cannot tell a new cluster from a
 * new disk. So it begins a quorum only if the user says so or its settings show no other controller, and never if a quorum
 * is found: a flag or variable may be left over from the first start. If the node's other directories show that its
 * cluster is not new, silent controllers are no proof that there is no quorum.
 */
final class FirstVoters {
    /** Where the steps for a lost metadata log are. */
    static final String MANUAL = "docs/operate/replace-a-disk.md";

    private final NodeSettings settings;
    private final StaticConfig config;
    private final Wording wording;

    FirstVoters(NodeSettings settings, StaticConfig config, Wording wording) {
        this.settings = settings;
        this.config = config;
        this.wording = wording;
    }

    /** How the user says who begins a quorum. */
    enum Wording {
        FLAGS("--standalone", "--no-initial-controllers"),
        IMAGE("HIGHWATER_FIRST_VOTER=%d", "HIGHWATER_FIRST_VOTER=none");

        private final String begin;
        private final String join;

        Wording(String begin, String join) {
            this.begin = begin;
            this.join = join;
        }

        static Wording ofProcess() {
            return System.getenv("HIGHWATER_IN_IMAGE") == null ? FLAGS : IMAGE;
        }
    }

    /**
     * @param named by the user, or null
     * @param isInCluster whether another directory of the node is formatted or has data
     * @throws ControlPlaneException with what to set
     */
    InitialVoters choose(@Nullable InitialVoters named, OtherControllers others, boolean isInCluster) {
        Kind kind = named == null ? null : named.kind();
        if (kind == Kind.JOINING) {
            return InitialVoters.joining();
        }
        if (!config.staticVoters().isEmpty() || kind == Kind.LISTED) {
            requireLeaderIfBegun(others, isInCluster && !isOnlyStaticVoter());
            return named == null ? InitialVoters.joining() : named;
        }
        Optional<String> member = others.findMember();
        if (kind == null && (!isAloneByAddress() || config.quorum().autoJoin())) {
            if (member.isEmpty()) {
                throw refused("no first voter is named: if the cluster is new and this"
                        + " controller begins it, " + use(wording.begin) + "; if it joins others or its disk was"
                        + " replaced, " + use(wording.join) + "; or list fixed voters in controller.quorum.voters");
            }
            return InitialVoters.joining();
        }
        Optional<String> witness = member.or(() -> othersCanJoin() ? others.findCaller() : Optional.empty());
        if (witness.isPresent()) {
            throw refused("the node at " + witness.get() + " has a quorum already, so this controller would begin a"
                    + " second cluster: if its disk is not mounted, mount it; if it was replaced, " + use(wording.join)
                    + ", and list the other controllers in controller.quorum.bootstrap.servers");
        }
        if (kind == null && isInCluster && othersCanJoin()) {
            throw refused("other directories of this node belong to a cluster already, which other controllers may have"
                    + " joined: if this disk is not mounted, mount it; if there are others, see " + MANUAL + " and "
                    + use(wording.join) + "; to begin again without any topic, " + use(wording.begin));
        }
        return InitialVoters.standalone();
    }

    /**
     * What to say after a format that has begun a quorum although no flag has asked for it; otherwise empty.
     *
     * @param named by the user, or null
     * @param chosen by {@link #choose}
     */
    Optional<String> noticeOfNewQuorum(@Nullable InitialVoters named, InitialVoters chosen) {
        boolean begins = config.staticVoters().isEmpty() ? chosen.kind() == Kind.STANDALONE : isOnlyStaticVoter();
        if (!begins || (named != null && named.kind() != Kind.JOINING)) {
            return Optional.empty();
        }
        return Optional.of("Controller " + settings.nodeId() + " begins a new quorum without any topic, because "
                + settings.metadataLogDirectory() + " was empty and its settings name no other controller."
                + (othersCanJoin()
                        ? " If it should join a cluster that exists, stop it, remove what this format has written, name"
                                + " the other controllers in controller.quorum.bootstrap.servers, and "
                                + use(wording.join) + " when it is formatted again."
                        : ""));
    }

    /** Whether the bootstrap servers name no other controller. */
    boolean isAloneByAddress() {
        List<InetSocketAddress> servers = config.quorumBootstrapServers();
        return servers.isEmpty() || (servers.size() == 1 && settings.isOwnController(servers.get(0)));
    }

    /** Whether {@code controller.quorum.voters} names this controller and no other. */
    boolean isOnlyStaticVoter() {
        return config.staticVoters().keySet().equals(Set.of(settings.nodeId()));
    }

    /** Whether other controllers can have joined without a change of the settings here. */
    boolean othersCanJoin() {
        return config.staticVoters().isEmpty()
                && (settings.hasReachableController() || config.quorum().autoJoin() || !isAloneByAddress());
    }

    /** An empty voter is harmless under a leader. Without one, it could elect a controller that lacks metadata. */
    private void requireLeaderIfBegun(OtherControllers others, boolean isInCluster) {
        Optional<String> sign = isInCluster
                ? Optional.of("other directories of this node belong to a cluster that has controllers")
                : others.findMember().map(member -> "the controller at " + member + " has a quorum");
        if (sign.isPresent() && !others.haveLeader()) {
            throw refused(sign.get() + " already but no leader, so empty controllers could outvote one that has the"
                    + " metadata: if this disk is not mounted, mount it; otherwise start the other controllers first,"
                    + " or see " + MANUAL + " before you " + use(wording.join));
        }
    }

    private String use(String word) {
        return (wording == Wording.IMAGE ? "set " : "add ") + word.replace("%d", Integer.toString(settings.nodeId()));
    }

    private ControlPlaneException refused(String sentence) {
        return new ControlPlaneException(
                Reason.NOT_FORMATTED,
                "log directory " + settings.metadataLogDirectory() + " is empty, and " + sentence);
    }
}
