package io.ringfence.http.internal.server;

import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.token.Account;
import io.ringfence.http.internal.token.Tokens;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Authenticates a request by its bearer token.
 *
 * @param tokens empty when the node requires none
 * @param hidden the groups whose data no client gets without a token
 */
public record Guard(Optional<CurrentTokens> tokens, Set<String> hidden) {
    private static final Pattern BEARER = Pattern.compile("(?i)Bearer +(\\S+)");

    /**
     * @param open whether the route needs no token
     * @throws Refusal 401 without a valid token
     */
    Caller caller(Request request, String group, boolean open) {
        if (tokens.isEmpty() || open) {
            return Caller.anonymous(group, tokens.isEmpty() && !hidden.contains(group));
        }
        Tokens current = tokens.get().get();
        String presented =
                bearerToken(request.headers("Authorization"))
                        .orElseThrow(
                                () ->
                                        unauthorized(
                                                "this node requires a bearer token: Authorization:"
                                                        + " Bearer TOKEN"));
        Account account =
                current.account(presented)
                        .orElseThrow(
                                () ->
                                        unauthorized(
                                                "the bearer token is not one that this node"
                                                        + " was given"));
        return new Caller(account, group, new Caller.Credential(presented, current));
    }

    /** Whether the current tokens still allow the caller's request. */
    boolean stillAllows(Caller caller) {
        return tokens.isEmpty() || caller.isAllowedBy(tokens.get().get());
    }

    private static Refusal unauthorized(String detail) {
        return new Refusal(Problem.rejected(401, detail));
    }

    /** Empty for a repeated header, which is ambiguous. */
    private static Optional<String> bearerToken(List<String> credentials) {
        if (credentials.size() != 1) return Optional.empty();
        Matcher bearer = BEARER.matcher(credentials.get(0).strip());
        return bearer.matches() ? Optional.of(bearer.group(1)) : Optional.empty();
    }
}
