package io.ringfence.http.internal.server;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValueFactory;
import io.ringfence.api.Consistency;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.machines.RegistryCommand.Condition;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses query parameters and headers. Invalid input throws a {@link Refusal} 400. */
public final class Requests {
    private static final Pattern ENTRY_ID = Pattern.compile("(\\d{1,18})/(\\d{1,18})");

    /** A strong entity tag with a version. RFC 9110 requires the quotes, but users omit them. */
    private static final Pattern VERSION = Pattern.compile("\"(\\d{1,18})\"|(\\d{1,18})");

    private Requests() {}

    /** The client's timeout, such as {@code ?timeout=500ms}. A bare number means milliseconds. */
    public static Duration timeout(Request request, HttpSettings settings) {
        return request.query("timeout")
                .map(text -> timeout(text, settings))
                .orElse(settings.timeout());
    }

    private static Duration timeout(String text, HttpSettings settings) {
        Duration timeout;
        try {
            timeout = ConfigValueFactory.fromAnyRef(text).atKey("timeout").getDuration("timeout");
        } catch (ConfigException e) {
            throw Refusal.badRequest(
                    "timeout is '" + text + "', which is not a duration such as 500ms or 5s");
        }
        if (timeout.compareTo(Duration.ofMillis(1)) < 0
                || timeout.compareTo(settings.timeoutMax()) > 0) {
            throw Refusal.badRequest(
                    "timeout is '"
                            + text
                            + "', but must be from 1 ms to "
                            + settings.timeoutMax().toMillis()
                            + " ms");
        }
        return timeout;
    }

    /** {@code ?consistency=at-least} also takes {@code index}, and optionally {@code epoch}. */
    public static Consistency consistency(Request request) {
        String named = request.query("consistency").orElse("linearizable");
        Optional<String> index = request.query("index");
        if (named.equals("at-least")) {
            if (index.isEmpty()) {
                throw Refusal.badRequest(
                        "consistency 'at-least' needs the index of an entry, as"
                                + " Ringfence-Index gave it: &index=I");
            }
            long epoch = request.query("epoch").map(e -> number("epoch", e)).orElse(0L);
            return atLeast(epoch, number("index", index.get()));
        }
        if (index.isPresent()) {
            throw Refusal.badRequest("index goes with consistency 'at-least' only");
        }
        return switch (named) {
            case "linearizable" -> Consistency.LINEARIZABLE;
            case "lease" -> Consistency.LEASE;
            case "local" -> Consistency.LOCAL;
            default ->
                    throw Refusal.badRequest(
                            "unknown consistency '"
                                    + named
                                    + "'; use linearizable, lease, local or at-least");
        };
    }

    private static Consistency atLeast(long epoch, long index) {
        return Refusal.validated(
                () ->
                        epoch == 0
                                ? Consistency.atLeast(index)
                                : Consistency.atLeast(EntryId.of(epoch, index)));
    }

    /**
     * Parses {@code EPOCH/INDEX}. The error message describes the expected form as {@code wanted}.
     */
    public static EntryId entryId(String name, String text, String wanted) {
        Matcher matcher = ENTRY_ID.matcher(text);
        if (!matcher.matches()) {
            String sentence = name + " is '" + text + "', and has to be " + wanted;
            throw Refusal.badRequest(sentence);
        }
        long epoch = Long.parseLong(matcher.group(1));
        long index = Long.parseLong(matcher.group(2));
        return Refusal.validated(() -> EntryId.of(epoch, index));
    }

    public static Optional<Index> index(Request request) {
        return request.query("index")
                .map(text -> number("index", text))
                .map(value -> Refusal.validated(() -> Index.of(value)));
    }

    public static OptionalLong number(Request request, String name) {
        return request.query(name).stream().mapToLong(text -> number(name, text)).findFirst();
    }

    public static int number(Request request, String name, int otherwise) {
        return request.query(name)
                .map(text -> number(name, text))
                .map(n -> (int) Math.max(Integer.MIN_VALUE, Math.min(Integer.MAX_VALUE, n)))
                .orElse(otherwise);
    }

    private static long number(String name, String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw Refusal.badRequest(name + " is '" + text + "', which is not a number");
        }
    }

    /**
     * The acceptable versions if {@code If-Match} lists several, or is {@code *}. Empty if it names
     * at most one.
     */
    public static Optional<Predicate<Index>> anyOf(Request request) {
        String tags = String.join(",", request.headers("If-Match")).strip();
        if (!tags.equals("*") && !tags.contains(",")) return Optional.empty();
        if (request.header("If-None-Match").isPresent()) throw contradiction();
        if (tags.equals("*")) return Optional.of(version -> true);
        List<Index> versions = Stream.of(tags.split(",")).map(Requests::version).toList();
        return Optional.of(versions::contains);
    }

    private static Refusal contradiction() {
        return Refusal.badRequest("If-Match and If-None-Match exclude each other");
    }

    /** Parses {@code If-Match: "VERSION"} or {@code If-None-Match: *}, but not both. */
    public static Condition condition(Request request) {
        Optional<String> match = request.header("If-Match");
        Optional<String> noneMatch = request.header("If-None-Match");
        if (match.isPresent() && noneMatch.isPresent()) throw contradiction();
        if (match.isPresent()) return new Condition.IfVersion(version(match.get()));
        if (noneMatch.isEmpty()) return Condition.NONE;
        if (noneMatch.get().trim().equals("*")) return new Condition.IfAbsent();
        throw Refusal.badRequest(
                "If-None-Match is '"
                        + noneMatch.get()
                        + "', and can only be * (there is no such key)");
    }

    /** Whether {@code If-None-Match} says that the client already has that version. */
    public static boolean isKnown(Request request, Index version) {
        for (String tags : request.headers("If-None-Match")) {
            for (String tag : tags.split(",")) {
                String known = tag.strip();
                if (known.startsWith("W/")) known = known.substring(2);
                if (known.equals("*") || known.equals("\"" + version + "\"")) return true;
            }
        }
        return false;
    }

    private static Index version(String tag) {
        Matcher matcher = VERSION.matcher(tag.trim());
        if (!matcher.matches()) {
            throw Refusal.badRequest(
                    "If-Match is '"
                            + tag
                            + "', and has to be a version in quotes, as ETag gave it, or"
                            + " several, or *");
        }
        String digits = matcher.group(1) != null ? matcher.group(1) : matcher.group(2);
        return Index.of(Long.parseLong(digits));
    }
}
