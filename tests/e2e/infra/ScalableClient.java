// Drives Pulsar's v5 client for the tests, because no other client supports scalable topics. Reads one command per line and answers each
// with a line that starts with "= ". See scalable.py.
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.pulsar.client.api.v5.*;
import org.apache.pulsar.client.api.v5.config.*;
import org.apache.pulsar.client.api.v5.schema.Schema;

public class ScalableClient {
  static final Duration POLL = Duration.ofMillis(200);
  static final Map<String, List<Integer>> received = new HashMap<>();
  static final Map<String, AutoCloseable> consumers = new HashMap<>();
  static PulsarClient client;

  public static void main(String[] arguments) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
      error.printStackTrace();
      System.exit(1);  // the client's threads would keep the process alive
    });
    var builder = PulsarClient.builder().serviceUrl(arguments[0]);
    if (arguments.length > 1) builder.authentication("org.apache.pulsar.client.impl.auth.AuthenticationToken", "token:" + arguments[1]);
    client = builder.build();
    for (var input = new Scanner(System.in); input.hasNextLine();) System.out.println("= " + run(input.nextLine().split("\t")));
    System.exit(0);
  }

  static Object run(String[] words) throws Exception {
    var key = words[1].split("://")[1] + " " + words[2];  // a migration changes the domain
    switch (words[0]) {
      case "publish" -> publish(words[1], Integer.parseInt(words[2]), Integer.parseInt(words[3]), Integer.parseInt(words[4]));
      case "queue", "stream" -> consumers.put(key, consume(words[0], words[1], words[2], received.computeIfAbsent(key, k -> new Vector<>())));
      case "close" -> consumers.remove(key).close();
      default -> { return received.get(key); }
    }
    return "[]";
  }

  // Every message starts with its number.
  static void publish(String topic, int first, int count, int bytes) throws Exception {
    try (var producer = client.newProducer(Schema.bytes()).topic(topic).batchingPolicy(BatchingPolicy.ofDisabled()).create()) {
      for (int i = first; i < first + count; i++) producer.newMessage().key("key-" + i).value(ByteBuffer.allocate(bytes).putInt(i).array()).send();
    }
  }

  static AutoCloseable consume(String type, String topic, String name, List<Integer> numbers) throws Exception {
    var start = SubscriptionInitialPosition.EARLIEST;
    if (type.equals("queue")) {
      var consumer = client.newQueueConsumer(Schema.bytes()).topic(topic).subscriptionName(name).subscriptionInitialPosition(start)
          .property("team", "team-" + name).subscribe();
      return loop(() -> consumer.receive(POLL), consumer::acknowledge, consumer, numbers);
    }
    var consumer = client.newStreamConsumer(Schema.bytes()).topic(topic).subscriptionName(name).subscriptionInitialPosition(start)
        .property("team", "team-" + name).subscribe();
    return loop(() -> consumer.receive(POLL), consumer::acknowledgeCumulative, consumer, numbers);
  }

  static AutoCloseable loop(Callable<Message<byte[]>> receive, java.util.function.Consumer<MessageId> acknowledge, AutoCloseable consumer,
                            List<Integer> numbers) {
    var stop = new CountDownLatch(1);
    var task = new FutureTask<Void>(() -> {
      while (stop.getCount() > 0) {
        var message = receive.call();
        if (message == null) continue;
        acknowledge.accept(message.id());
        numbers.add(ByteBuffer.wrap(message.value()).getInt());
      }
      return null;
    });
    new Thread(task).start();
    return () -> {
      stop.countDown();
      task.get();
      consumer.close();
    };
  }
}
