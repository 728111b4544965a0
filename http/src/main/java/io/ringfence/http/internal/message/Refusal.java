package io.ringfence.http.internal.message;

import java.util.function.Supplier;

/** Ends a request with a {@link Problem} as its response. */
public final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Problem problem;

    public Refusal(Problem problem) {
        super(problem.detail(), null, false, false);
        this.problem = problem;
    }

    public Problem problem() {
        return problem;
    }

    /** Turns the error of a constructor into a refusal with its sentence. */
    public static <T> T legal(Supplier<T> making) {
        try {
            return making.get();
        } catch (IllegalArgumentException e) {
            throw new Refusal(Problem.badRequest(e.getMessage()));
        }
    }
}
