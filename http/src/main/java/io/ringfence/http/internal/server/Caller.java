package io.ringfence.http.internal.server;

import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.token.Account;
import io.ringfence.http.internal.token.Right;
import io.ringfence.http.internal.token.Tokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The sender of a request, and the rights that it has used. For the server's thread only. */
public final class Caller {
    /** The token that the request presented, and the tokens that were valid at the time. */
    record Credential(String secret, Tokens tokens) {
        @Override
        public String toString() {
            return "Credential(...)";
        }
    }

    private record Need(Right right, String name) {}

    private final Account account;
    private final String group;
    private final Optional<Credential> credential;
    private final boolean seesData;
    private final List<Need> needs = new ArrayList<>();

    Caller(Account account, String group, Credential credential) {
        this(account, group, Optional.of(credential), true);
    }

    private Caller(
            Account account, String group, Optional<Credential> credential, boolean seesData) {
        this.seesData = seesData;
        this.account = account;
        this.group = group;
        this.credential = credential;
    }

    /** A client without a token, where none is required. */
    static Caller anonymous(String group, boolean seesData) {
        return new Caller(Account.ANONYMOUS, group, Optional.empty(), seesData);
    }

    /** Whether a response may quote the data of the state machine. */
    boolean seesData() {
        return seesData;
    }

    /**
     * @throws Refusal 403 for a client without a token, while the inspector is off
     */
    void requireData() {
        if (seesData) return;
        throw new Refusal(
                Problem.rejected(
                        403,
                        "this request shows or changes the data of the group "
                                + group
                                + ", and the node has no token: give it one (see"
                                + " docs/operate/security.md), or set ringfence.inspector = on"));
    }

    boolean hasToken() {
        return credential.isPresent();
    }

    /** For the log and for errors. */
    String name() {
        return hasToken() ? "the token '" + account.name() + "'" : "a client without a token";
    }

    /**
     * @param name a key, a lease, or the prefix of a listing; empty for a right without names
     * @throws Refusal 403 that names the missing right
     */
    public void require(Right right, String name) {
        if (hasToken()) needs.add(new Need(right, name));
        if (account.may(right, group, name)) return;
        String scope = name.isEmpty() ? " for all names" : " for '" + name + "'";
        throw forbidden(right, right.hasPrefix() ? scope : "");
    }

    /**
     * @throws Refusal 403 unless the token is an admin token
     */
    void requireAdmin() {
        if (account.unrestricted()) return;
        String detail =
                name() + " may not change entities: use an admin token, which has the right all";
        throw new Refusal(Problem.rejected(403, detail).with("missingRight", "all"));
    }

    /** Writes what a request does to the audit log, whose own lines have only its route. */
    public void audit(String action) {
        Dispatcher.AUDIT.info("{} {} in the group {}", name(), action, group);
    }

    /** The name of the token, or "anonymous". */
    public String accountName() {
        return account.name();
    }

    /**
     * Requires one of the rights, for any name.
     *
     * @throws Refusal 403 that names the first right
     */
    void requireSome(List<Right> rights) {
        if (rights.stream().noneMatch(right -> account.maySome(right, group))) {
            throw forbidden(rights.get(0), "");
        }
    }

    private Refusal forbidden(Right right, String scope) {
        String detail =
                "%s lacks the right %s%s in the group %s"
                        .formatted(name(), right.word(), scope, group);
        return new Refusal(Problem.rejected(403, detail).with("missingRight", right.word()));
    }

    /** Whether the request would be allowed under these tokens too. */
    boolean isAllowedBy(Tokens tokens) {
        if (credential.isEmpty()) return true;
        return tokens.account(credential.get().secret())
                .filter(now -> needs.stream().allMatch(n -> now.may(n.right(), group, n.name())))
                .isPresent();
    }

    public SessionIds sessionIds() {
        if (account.unrestricted()) return SessionIds.PLAIN;
        List<String> keys = credential.orElseThrow().tokens().unrestricted();
        return new SessionIds(keys, group + " " + account.name());
    }
}
