package io.ringfence.http.internal.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.protocol.EntryId;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Formats and parses one caller's session ids. An entry id can be guessed, and a session returns
 * its stored replies to any client that names it. So the id for a restricted token is signed for
 * that token's name. The key is an unrestricted token, which all nodes have and the caller does
 * not.
 *
 * @param keys the first one signs, and any one verifies; empty when ids are not signed
 * @param owner the group and the token's name
 */
public record SessionIds(List<String> keys, String owner) {
    static final SessionIds PLAIN = new SessionIds(List.of(), "");

    private static final String ALGORITHM = "HmacSHA256";
    private static final int SIGNATURE_BYTES = 16;
    private static final Pattern SIGNED = Pattern.compile("(.*)/([0-9a-f]{32})");

    public String text(EntryId session) {
        return keys.isEmpty() ? session.toString() : session + "/" + sign(keys.get(0), session);
    }

    /**
     * @param name of the header or the part of the path, for errors
     * @throws Refusal 400 when it is not an id, and 410 when the session is not the caller's
     */
    public EntryId parse(String name, String text) {
        Matcher signed = SIGNED.matcher(text);
        String id = signed.matches() ? signed.group(1) : text;
        EntryId session = Requests.entryId(name, id, "the id of a session");
        byte[] shown = (signed.matches() ? signed.group(2) : "").getBytes(UTF_8);
        if (keys.isEmpty()) return session;
        for (String key : keys) {
            if (MessageDigest.isEqual(sign(key, session).getBytes(UTF_8), shown)) return session;
        }
        // As for an expired session, so that a client opens another after the key was replaced.
        throw new Refusal(
                Problem.rejected(410, "this token has no session " + session + ": open a new one"));
    }

    private String sign(String key, EntryId session) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key.getBytes(UTF_8), ALGORITHM));
            byte[] signature = mac.doFinal((owner + " " + session).getBytes(UTF_8));
            return HexFormat.of().formatHex(signature, 0, SIGNATURE_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has " + ALGORITHM, e);
        }
    }

    @Override
    public String toString() {
        return "SessionIds(" + owner + ")";
    }
}
