# shellcheck shell=bash
# Writes a folder in OCI layout. The variable `layout` names it.

oci=application/vnd.oci.image

new_layout() { # FOLDER
    layout=$1
    mkdir -p "$layout/blobs/sha256"
    echo '{"imageLayoutVersion":"1.0.0"}' > "$layout/oci-layout"
}

sha256_of() { sha256sum "$@" | cut -d ' ' -f 1; }
digest_in() { sed -E 's/.*"digest":"sha256:([0-9a-f]+).*/\1/' <<< "$1"; } # DESCRIPTOR
commas() { local IFS=,; echo "$*"; }
with_field() { echo "${1%\}},$2}"; } # OBJECT FIELD

# Stores standard input, and prints its descriptor.
blob() { # MEDIA_TYPE
    local file digest
    file=$(mktemp -p "$layout")
    cat > "$file"
    chmod 644 "$file"
    digest=$(sha256_of "$file")
    printf '{"mediaType":"%s","digest":"sha256:%s","size":%s}' "$1" "$digest" "$(stat -c %s "$file")"
    mv "$file" "$layout/blobs/sha256/$digest"
}

# Stores a manifest, and prints its descriptor.
manifest() { # CONFIG LAYER...
    blob $oci.manifest.v1+json <<< \
        "{\"schemaVersion\":2,\"mediaType\":\"$oci.manifest.v1+json\",\"config\":$1,\"layers\":[$(commas "${@:2}")]}"
}

index_of() { # DESCRIPTOR...
    echo "{\"schemaVersion\":2,\"mediaType\":\"$oci.index.v1+json\",\"manifests\":[$(commas "$@")]}"
}
