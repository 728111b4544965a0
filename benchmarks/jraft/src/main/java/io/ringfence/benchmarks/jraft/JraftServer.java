package io.ringfence.benchmarks.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import io.ringfence.benchmarks.load.KeyValue;
import io.ringfence.benchmarks.load.Site;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * One server with SOFAJRaft's default settings: its log is in RocksDB, and synced. Its arguments
 * are the data directory, its port, and the addresses of all servers.
 */
public final class JraftServer {
    private final KeyValue map = new KeyValue();
    private volatile Node node;

    private JraftServer() {}

    public static void main(String[] arguments) {
        new JraftServer()
                .start(Path.of(arguments[0]), Integer.parseInt(arguments[1]), arguments[2]);
    }

    private void start(Path directory, int port, String addresses) {
        Configuration servers = new Configuration();
        if (!servers.parse(addresses)) throw new IllegalArgumentException(addresses);
        NodeOptions options = new NodeOptions();
        options.setFsm(new Machine());
        options.setInitialConf(servers);
        options.setLogUri(directory.resolve("log").toString());
        options.setRaftMetaUri(directory.resolve("meta").toString());
        // The factory's own server would listen on all interfaces.
        RpcServer rpc =
                new BoltRpcServer(new com.alipay.remoting.rpc.RpcServer(Site.HOST, port, true));
        RaftRpcServerFactory.addRaftRequestProcessors(rpc);
        rpc.registerProcessor(new Requests());
        PeerId self = new PeerId(Site.HOST, port);
        node = new RaftGroupService("benchmark", self, options, rpc).start();
    }

    private final class Machine extends StateMachineAdapter {
        @Override
        public void onApply(Iterator entries) {
            for (; entries.hasNext(); entries.next()) {
                ByteBuffer data = entries.getData().duplicate();
                byte[] command = new byte[data.remaining()];
                data.get(command);
                map.apply(command);
                Closure done = entries.done();
                if (done != null) done.run(Status.OK());
            }
        }
    }

    private final class Requests implements RpcProcessor<KeyValueRequest> {
        @Override
        public String interest() {
            return KeyValueRequest.class.getName();
        }

        @Override
        public void handleRequest(RpcContext context, KeyValueRequest request) {
            byte[] command = request.command();
            if (node == null || !node.isLeader()) {
                context.sendResponse(answer(new Status(-1, "no leader"), command));
            } else if (KeyValue.isQuery(command)) {
                node.readIndex(new byte[0], new Read(context, command));
            } else {
                Closure done = status -> context.sendResponse(answer(status, command));
                node.apply(new Task(ByteBuffer.wrap(command), done));
            }
        }
    }

    private final class Read extends ReadIndexClosure {
        private final RpcContext context;
        private final byte[] query;

        Read(RpcContext context, byte[] query) {
            this.context = context;
            this.query = query;
        }

        @Override
        public void run(Status status, long index, byte[] requestContext) {
            context.sendResponse(answer(status, query));
        }
    }

    private KeyValueAnswer answer(Status status, byte[] command) {
        if (status.isOk()) {
            byte[] value = KeyValue.isQuery(command) ? map.query(command) : new byte[0];
            return new KeyValueAnswer(value, null, 0);
        }
        PeerId leader = node == null ? null : node.getLeaderId();
        int port = leader == null ? 0 : leader.getPort();
        return new KeyValueAnswer(null, String.valueOf(status.getErrorMsg()), port);
    }
}
