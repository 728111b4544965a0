package io.ringfence.http.internal.message;

import java.util.function.Supplier;

/** Ends a request with a {@link Problem} as its response. */
public final class Refusal extends RuntimeException {
    private final transient Problem problem;

    public Refusal(Problem problem) {
        super(problem.detail(), null, false, false);
        this.problem = problem;
    }

    public static Refusal badRequest(String detail) {
        return new Refusal(Problem.badRequest(detail));
    }

    public Problem problem() {
        return problem;
    }

    /** Turns an {@link IllegalArgumentException} into status 400, with the same message. */
    public static <T> T validated(Supplier<T> supplier) {
        try {
            return supplier.get();
        } catch (IllegalArgumentException e) {
            throw badRequest(e.getMessage());
        }
    }
}
