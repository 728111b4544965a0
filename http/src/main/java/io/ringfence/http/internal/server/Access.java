package io.ringfence.http.internal.server;

import io.ringfence.http.internal.message.PercentEncoding;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.token.Right;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/**
 * The permission that a route requires of its caller. Every route declares one.
 *
 * @param rights the caller needs one of these; empty for a route that needs no token
 * @param check takes the request and the name in its path, and throws a {@link Refusal} to deny
 */
public record Access(List<Right> rights, BiConsumer<Request, String> check) {
    /** Health, metrics, the files of the status page, and what nodes need to find each other. */
    public static final Access OPEN = new Access(List.of(), (request, name) -> {});

    public static final Access STATUS = to(Right.STATUS);
    public static final Access OPERATE = to(Right.OPERATE);
    public static final Access INSPECT = to(Right.INSPECT);

    /** For an operator's route that shows or changes the data of the state machine. */
    public static final Access OPERATE_DATA = OPERATE.toData();

    /** Like {@link #INSPECT}, for a route that a token may use while the inspector is off. */
    public static final Access EXPORT = INSPECT.toData();

    /** No right includes this, so that a token gains nothing by an upgrade. */
    public static final Access ADMIN =
            new Access(List.of(Right.OPERATE), (request, none) -> request.caller().requireAdmin())
                    .toData();

    public static Access to(Right right) {
        return to(right, (request, none) -> "");
    }

    /** For the key or lease in the path, which errors call {@code what}. */
    public static Access toName(Right right, String what) {
        return to(right, (request, encoded) -> PercentEncoding.decode(what, encoded));
    }

    /** For all names that start with the parameter {@code prefix}. */
    public static Access toPrefix(Right right) {
        return to(right, (request, none) -> request.query("prefix").orElse(""));
    }

    private static Access to(Right right, BiFunction<Request, String, String> scope) {
        return new Access(
                List.of(right),
                (request, name) -> request.caller().require(right, scope.apply(request, name)));
    }

    /** For a route that involves no names, or whose handler checks them. */
    public static Access toSome(Right... rights) {
        List<Right> any = List.of(rights);
        return new Access(any, (request, none) -> request.caller().requireSome(any));
    }

    private Access toData() {
        return new Access(rights, check.andThen((request, none) -> request.caller().requireData()));
    }

    /** Whether requests are written to the audit log. */
    boolean isAudited() {
        return rights.contains(Right.OPERATE) || rights.contains(Right.INSPECT);
    }

    boolean isOpen() {
        return rights.isEmpty();
    }
}
