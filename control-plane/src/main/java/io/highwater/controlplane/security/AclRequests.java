package io.highwater.controlplane.security;

import io.highwater.controlplane.access.ClientRequest;
import io.highwater.controlplane.access.PluginRequests;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.jspecify.annotations.Nullable;

/** Changes ACLs through the authorizer. The client has been checked. Any thread. */
public final class AclRequests {
    private final @Nullable Authorizer authorizer;

    /** @param authorizer null if none is configured */
    AclRequests(@Nullable Authorizer authorizer) {
        this.authorizer = authorizer;
    }

    /** Creates ACLs, each for itself. */
    public CompletionStage<CreateAclsResponseData> create(ClientRequest request, CreateAclsRequestData body) {
        List<AclBinding> valid = new ArrayList<>();
        List<@Nullable AclCreateResult> refused = new ArrayList<>();
        for (CreateAclsRequestData.AclCreation creation : body.creations()) {
            AclCreateResult refusal = refusal(creation);
            refused.add(refusal);
            if (refusal == null) {
                valid.add(CreateAclsRequest.aclBinding(creation));
            }
        }
        return all(configured().createAcls(PluginRequests.of(request), valid)).thenApply(created -> {
            CreateAclsResponseData answer = new CreateAclsResponseData();
            int next = 0;
            for (AclCreateResult refusal : refused) {
                answer.results().add(result(refusal == null ? created.get(next++) : refusal));
            }
            return answer;
        });
    }

    private static @Nullable AclCreateResult refusal(CreateAclsRequestData.AclCreation creation) {
        if (creation.resourceType() == ResourceType.CLUSTER.code()
                && !creation.resourceName().equals(Resource.CLUSTER_NAME)) {
            return new AclCreateResult(new InvalidRequestException(
                    "The only valid name for the CLUSTER resource is " + Resource.CLUSTER_NAME));
        }
        return creation.resourceName().isEmpty()
                ? new AclCreateResult(new InvalidRequestException("Invalid empty resource name"))
                : null;
    }

    private static AclCreationResult result(AclCreateResult created) {
        AclCreationResult result = new AclCreationResult();
        created.exception()
                .map(ApiError::fromThrowable)
                .ifPresent(error -> result.setErrorCode(error.error().code()).setErrorMessage(error.message()));
        return result;
    }

    /** Deletes the ACLs that match each filter. */
    public CompletionStage<DeleteAclsResponseData> delete(ClientRequest request, DeleteAclsRequestData body) {
        DeleteAclsRequest filters = new DeleteAclsRequest.Builder(body).build(request.version());
        return all(configured().deleteAcls(PluginRequests.of(request), filters.filters()))
                .thenApply(deleted -> new DeleteAclsResponseData()
                        .setFilterResults(deleted.stream()
                                .map(DeleteAclsResponse::filterResult)
                                .toList()));
    }

    private Authorizer configured() {
        if (authorizer == null) {
            throw new SecurityDisabledException("No Authorizer is configured.");
        }
        return authorizer;
    }

    /** The results in the same order, when the last one is there. */
    private static <T> CompletionStage<List<T>> all(List<? extends CompletionStage<T>> stages) {
        List<CompletableFuture<T>> futures =
                stages.stream().map(CompletionStage::toCompletableFuture).toList();
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }
}
