package io.ringfence.protocol;

/**
 * An immutable fence that stores the highest term, and rejects lower ones. The caller must make an
 * adopted term durable before it responds. Use it where each term has one writer, as with leaders
 * that a majority elects.
 *
 * <p>It does not protect a lease, because successive holders under one leader have the same term.
 * Use {@link TokenFence} for leases.
 *
 * @param current the highest term admitted so far; never decreases
 */
public record TermFence(Term current) {
    /** The result of a check. */
    public sealed interface Verdict {}

    /** The term is the current one. */
    public record Admitted(Boundary boundary) implements Verdict {}

    /** The term is newer. Make it durable together with whatever follows. */
    public record Adopted(Boundary boundary, Term newer) implements Verdict {}

    /** The term is older. Nothing changes, and the sender learns the current term. */
    public record Fenced(Boundary boundary, Term stale, Term current) implements Verdict {}

    /** Compares a term with the fence, and changes nothing. */
    public Verdict classify(Boundary boundary, Term term) {
        if (term.isBefore(current)) return new Fenced(boundary, term, current);
        if (term.isAfter(current)) return new Adopted(boundary, term);
        return new Admitted(boundary);
    }

    /** The fence after a term was admitted; an older term leaves it where it is. */
    public TermFence adopt(Term term) {
        return new TermFence(current.max(term));
    }
}
