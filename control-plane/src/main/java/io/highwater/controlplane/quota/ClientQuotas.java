package io.highwater.controlplane.quota;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.ClientQuotaImage;
import org.apache.kafka.image.ClientQuotasImage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All client quotas of the cluster at one offset of the metadata log. Immutable. */
public final class ClientQuotas {
    /** No quotas. */
    public static final ClientQuotas NONE = new ClientQuotas(ClientQuotasImage.EMPTY);

    private static final Logger LOG = LoggerFactory.getLogger(ClientQuotas.class);

    private final ClientQuotasImage image;

    /** How many users and client ids have a quota of each kind; none is 0. */
    private final Map<QuotaKind, Integer> ofClients = new EnumMap<>(QuotaKind.class);

    private final Map<InetAddress, Double> ofAddresses = new HashMap<>();
    private @Nullable Double ofOtherAddresses;

    /** What a quota is for: a name, every name without a quota of its own, or anything at all. */
    private enum Part {
        NAMED,
        DEFAULT,
        ANY
    }

    /** The entities that can limit a client, the one that wins first. */
    private enum Rank {
        USER_AND_CLIENT(Part.NAMED, Part.NAMED),
        USER_AND_DEFAULT_CLIENT(Part.NAMED, Part.DEFAULT),
        USER(Part.NAMED, Part.ANY),
        DEFAULT_USER_AND_CLIENT(Part.DEFAULT, Part.NAMED),
        DEFAULT_USER_AND_DEFAULT_CLIENT(Part.DEFAULT, Part.DEFAULT),
        DEFAULT_USER(Part.DEFAULT, Part.ANY),
        CLIENT(Part.ANY, Part.NAMED),
        DEFAULT_CLIENT(Part.ANY, Part.DEFAULT);

        private final Part user;
        private final Part clientId;

        Rank(Part user, Part clientId) {
            this.user = user;
            this.clientId = clientId;
        }

        ClientQuotaEntity entity(String userName, String client) {
            Map<String, @Nullable String> parts = new HashMap<>();
            add(parts, ClientQuotaEntity.USER, user, userName);
            add(parts, ClientQuotaEntity.CLIENT_ID, clientId, client);
            return new ClientQuotaEntity(parts);
        }

        private static void add(Map<String, @Nullable String> parts, String type, Part part, String name) {
            if (part != Part.ANY) {
                parts.put(type, part == Part.NAMED ? name : null);
            }
        }
    }

    /** The quotas of an image. */
    public ClientQuotas(ClientQuotasImage image) {
        this.image = image;
        image.entities().forEach((entity, quotas) -> {
            if (isAddress(entity)) {
                quotas.quotas()
                        .values()
                        .forEach(value -> addAddress(entity.entries().get(ClientQuotaEntity.IP), value));
            } else {
                count(quotas.quotas(), 1);
            }
        });
    }

    private ClientQuotas(ClientQuotas before, ClientQuotasImage image, Set<ClientQuotaEntity> changedClients) {
        this.image = image;
        ofClients.putAll(before.ofClients);
        ofAddresses.putAll(before.ofAddresses);
        ofOtherAddresses = before.ofOtherAddresses;
        for (ClientQuotaEntity entity : changedClients) {
            count(quotasOf(before.image, entity), -1);
            count(quotasOf(image, entity), 1);
        }
    }

    /** The quotas of an image that differs from this one only in these entities. */
    public ClientQuotas after(ClientQuotasImage next, Set<ClientQuotaEntity> changed) {
        // Several names can mean one address.
        return changed.stream().anyMatch(ClientQuotas::isAddress)
                ? new ClientQuotas(next)
                : new ClientQuotas(this, next, changed);
    }

    private static boolean isAddress(ClientQuotaEntity entity) {
        return entity.entries().containsKey(ClientQuotaEntity.IP);
    }

    private static Map<String, Double> quotasOf(ClientQuotasImage image, ClientQuotaEntity entity) {
        ClientQuotaImage quotas = image.entities().get(entity);
        return quotas == null ? Map.of() : quotas.quotas();
    }

    private void count(Map<String, Double> quotas, int change) {
        for (String name : quotas.keySet()) {
            QuotaKind kind = QuotaKind.of(name);
            if (kind != null && ofClients.merge(kind, change, Integer::sum) == 0) {
                ofClients.remove(kind);
            }
        }
    }

    private void addAddress(@Nullable String address, double value) {
        if (address == null) {
            ofOtherAddresses = value;
            return;
        }
        try {
            ofAddresses.put(InetAddress.getByName(address), value);
        } catch (UnknownHostException e) {
            LOG.warn("the quota for connections of {} has no effect: there is no such address", address);
        }
    }

    /** Whether any user or client id has a quota. */
    public boolean limitClients() {
        return !ofClients.isEmpty();
    }

    /** Whether any address has a quota. */
    public boolean limitAddresses() {
        return ofOtherAddresses != null || !ofAddresses.isEmpty();
    }

    /**
     * The quota of this kind that holds for a client, or null. The most specific one wins. A client without an id has
     * only quotas of its user.
     */
    public @Nullable QuotaLimit of(QuotaKind kind, String user, String clientId) {
        if (!ofClients.containsKey(kind)) {
            return null;
        }
        for (Rank rank : Rank.values()) {
            if (rank.clientId != Part.ANY && clientId.isEmpty()) {
                continue;
            }
            Double perSecond = quotasOf(image, rank.entity(user, clientId)).get(kind.settingName());
            if (perSecond != null) {
                QuotaOwner owner =
                        new QuotaOwner(rank.user == Part.ANY ? "" : user, rank.clientId == Part.ANY ? "" : clientId);
                return new QuotaLimit(owner, perSecond);
            }
        }
        return null;
    }

    /** How many connections per second the address may open; null for any number. */
    public @Nullable Double connectionsPerSecond(InetAddress address) {
        Double own = ofAddresses.get(address);
        return own == null ? ofOtherAddresses : own;
    }

    /** Answers a DescribeClientQuotas request. */
    public DescribeClientQuotasResponseData describe(DescribeClientQuotasRequestData request) {
        try {
            return image.describe(request);
        } catch (ApiException invalid) {
            ApiError error = ApiError.fromThrowable(invalid);
            return new DescribeClientQuotasResponseData()
                    .setErrorCode(error.error().code())
                    .setErrorMessage(error.message())
                    .setEntries(null);
        }
    }
}
