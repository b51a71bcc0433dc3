package io.highwater.cli.image;

/**
 * A SCRAM user that the variables of a container name. It is stored when the cluster is formatted, and never later.
 *
 * @param mechanism such as {@code SCRAM-SHA-512}
 */
public record FirstUser(String mechanism, String name, String password) {
    /** As the value of {@code --add-scram}. */
    public String asOption() {
        return mechanism + "=[name=" + name + ",password=\"" + password + "\"]";
    }

    @Override
    public String toString() {
        return mechanism + " user " + name;
    }
}
