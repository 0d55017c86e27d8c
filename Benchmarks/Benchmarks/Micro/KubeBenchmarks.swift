import Benchmark
import KubeObject

/// The ways that objects of Kubernetes go between their texts, their messages and the values that verbs work on.
func kubeBenchmarks() {
  let samples = [("Pod", Result { try KubeSample.pod() }), ("Lease", Result { try KubeSample.lease() })]
  for (name, made) in samples {
    func way(_ from: String, _ to: String, _ body: @escaping (KubeSample) throws -> Void) {
      Benchmark("kube: each \(name) from \(from) to \(to)", configuration: .each) { benchmark in
        let sample = try made.get()
        benchmark.startMeasurement()
        for _ in benchmark.scaledIterations { try body(sample) }
      }
    }
    way("JSON", "tape") { blackHole(try JSONTape($0.json)) }
    way("tape", "JSON") { blackHole($0.tape.encoded()) }
    way("JSON", "value") { blackHole(try JSONValue.parse($0.json)) }
    way("value", "JSON") { blackHole($0.object.encoded()) }
    way("protobuf", "value") { blackHole(try Protobuf.decode($0.protobuf[...], as: $0.type)) }
    way("value", "protobuf") { blackHole(try Protobuf.encode($0.object, as: $0.type)) }
    way("protobuf", "JSON") { sample in
      var text: [UInt8] = []
      try Protobuf.writeJSON(
        sample.protobuf[...], as: sample.type, kind: sample.kind, resourceVersion: "184468", into: &text)
      blackHole(text)
    }
  }
}
