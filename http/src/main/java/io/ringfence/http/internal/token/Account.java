package io.ringfence.http.internal.token;

import java.util.List;

/** The name and the rights of a token. An unrestricted token has every right in every group. */
public record Account(String name, boolean unrestricted, List<Grant> grants) {
    /** For the clients of a node that requires no token. */
    public static final Account ANONYMOUS = unrestricted("anonymous");

    public static Account unrestricted(String name) {
        return new Account(name, true, List.of());
    }

    public boolean may(Right right, String group, String name) {
        return unrestricted || grants.stream().anyMatch(grant -> grant.allows(right, group, name));
    }

    /** Whether it has that right for any name. */
    public boolean maySome(Right right, String group) {
        return unrestricted
                || grants.stream().anyMatch(g -> g.right().includes(right) && g.isFor(group));
    }
}
