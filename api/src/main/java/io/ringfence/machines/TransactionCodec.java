package io.ringfence.machines;

import com.google.protobuf.InvalidProtocolBufferException;
import io.ringfence.api.internal.wire.ProtoValues;
import io.ringfence.machines.RegistryCommand.Delete;
import io.ringfence.machines.RegistryCommand.Get;
import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.machines.Transaction.Check;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import java.util.List;

/** Transactions and their replies as Protocol Buffers: {@code transactions.proto}. */
final class TransactionCodec {
    private TransactionCodec() {}

    static TransactionsProto.Transaction message(Transaction c) {
        TransactionsProto.Transaction.Builder out = TransactionsProto.Transaction.newBuilder();
        c.checks().forEach(check -> out.addChecks(message(check)));
        c.then().forEach(operation -> out.addThen(message(operation)));
        c.otherwise().forEach(operation -> out.addOtherwise(message(operation)));
        return out.build();
    }

    private static TransactionsProto.Check message(Check check) {
        TransactionsProto.Check.Builder out = TransactionsProto.Check.newBuilder();
        if (check instanceof Check.Version c) {
            out.getVersionBuilder().setKey(c.key()).setVersion(c.version().value());
        } else if (check instanceof Check.Absent c) {
            out.setAbsent(c.key());
        } else if (check instanceof Check.Value c) {
            out.getValueBuilder().setKey(c.key()).setValue(ProtoValues.bytes(c.value()));
        } else if (check instanceof Check.Held c) {
            out.getHeldBuilder().setLease(c.lease()).setToken(LeaseCodec.token(c.token()));
        } else throw new AssertionError("no bytes for " + check);
        return out.build();
    }

    private static TransactionsProto.Operation message(RegistryCommand operation) {
        TransactionsProto.Operation.Builder out = TransactionsProto.Operation.newBuilder();
        if (operation instanceof Put c) out.setPut(RegistryCodec.put(c));
        else if (operation instanceof Delete c) out.setDelete(RegistryCodec.delete(c));
        else if (operation instanceof Get c) out.getGetBuilder().setKey(c.key());
        else throw new AssertionError("no bytes for " + operation);
        return out.build();
    }

    static TransactionsProto.Transaction message(KnownTransaction c) {
        return message(c.transaction()).toBuilder().setKnown(true).build();
    }

    static SuiteCommand command(TransactionsProto.Transaction in) {
        Transaction transaction =
                new Transaction(
                        in.getChecksList().stream().map(TransactionCodec::check).toList(),
                        operations(in.getThenList()),
                        operations(in.getOtherwiseList()));
        return in.getKnown() ? new KnownTransaction(transaction) : transaction;
    }

    private static Check check(TransactionsProto.Check in) {
        return switch (in.getKindCase()) {
            case VERSION ->
                    new Check.Version(
                            in.getVersion().getKey(), Index.of(in.getVersion().getVersion()));
            case ABSENT -> new Check.Absent(in.getAbsent());
            case VALUE ->
                    new Check.Value(
                            in.getValue().getKey(), ProtoValues.payload(in.getValue().getValue()));
            case HELD ->
                    new Check.Held(
                            in.getHeld().getLease(), LeaseCodec.token(in.getHeld().getToken()));
            case KIND_NOT_SET ->
                    throw new IllegalArgumentException(
                            "a check of a transaction that this version does not know");
        };
    }

    private static List<RegistryCommand> operations(List<TransactionsProto.Operation> in) {
        return in.stream().map(TransactionCodec::operation).toList();
    }

    private static RegistryCommand operation(TransactionsProto.Operation in) {
        return switch (in.getKindCase()) {
            case PUT -> RegistryCodec.put(in.getPut());
            case DELETE -> RegistryCodec.delete(in.getDelete());
            case GET -> new Get(in.getGet().getKey());
            case KIND_NOT_SET ->
                    throw new IllegalArgumentException(
                            "an operation of a transaction that this version does not know");
        };
    }

    static TransactionsProto.Reply message(TransactionReply reply) {
        TransactionsProto.Reply.Builder out = TransactionsProto.Reply.newBuilder();
        out.setSucceeded(reply.succeeded());
        reply.replies().forEach(each -> out.addReplies(RegistryCodec.message(each)));
        return out.build();
    }

    static TransactionReply reply(TransactionsProto.Reply in) {
        return new TransactionReply(
                in.getSucceeded(), in.getRepliesList().stream().map(RegistryCodec::reply).toList());
    }

    /** Sets the flag by which the leader confirms that every replica supports transactions. */
    static Payload known(Payload command) {
        SuiteProto.Command.Builder out;
        try {
            out = SuiteProto.Command.newBuilder().mergeFrom(command.toByteArray());
        } catch (InvalidProtocolBufferException e) {
            // Every replica will reject the malformed command, and give the reason.
            return command;
        }
        out.getTransactionBuilder().setKnown(true);
        return Payload.wrap(out.build().toByteArray());
    }
}
