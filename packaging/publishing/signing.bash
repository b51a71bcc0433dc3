# shellcheck shell=bash disable=SC2154 # packaging/publish sets the other variables
# The part of packaging/publish that signs. The key is only ever in a keyring that ends with the command.

keyring=$work/keyring

private_gpg() {
    gpg --homedir "$keyring" --batch --quiet --yes --pinentry-mode loopback --passphrase-file "$keyring/passphrase" "$@"
}

# Also signs the checksums, which shows whether the key works.
import_key() {
    local keys
    mkdir -m 700 "$keyring"
    printf '%s\n' "${SIGNING_PASSPHRASE:-}" > "$keyring/passphrase"
    echo s2k-count 65536 > "$keyring/gpg-agent.conf" # a slow hash protects nothing beside the passphrase
    # Its complaints can quote lines of the key.
    printf '%s\n' "$SIGNING_KEY" | private_gpg --import > /dev/null 2>&1 || true
    keys=$(private_gpg --list-secret-keys --with-colons | grep -c '^sec:') || true
    if [ "$keys" != 1 ]; then
        problem "SIGNING_KEY must hold one secret key, and has $keys"
    elif ! sign "$release/SHA256SUMS" "$work/SHA256SUMS.asc"; then
        problem 'SIGNING_KEY cannot sign: check SIGNING_PASSPHRASE, and that the key has not expired'
    fi
}

sign() { # FILE SIGNATURE
    private_gpg --armor --detach-sign --output "$2" "$1"
}

# Each signature differs from the last, so that of an earlier attempt stays if it is valid.
keep_earlier_signature() {
    if private_gpg --verify "$release"/SHA256SUMS{.asc,} 2> /dev/null; then cp "$release/SHA256SUMS.asc" "$work"; fi
}

forget_key() {
    if [ -d "$keyring" ]; then gpgconf --homedir "$keyring" --kill gpg-agent; fi
}
