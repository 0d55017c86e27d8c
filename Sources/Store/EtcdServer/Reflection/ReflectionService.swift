import EtcdAPI

/// gRPC server reflection, by which tools such as grpcurl learn the API. It tells nothing about the cluster.
enum ReflectionService {
  static let routes: [Route] = ["v1", "v1alpha"].map { version in
    let path = "/grpc.reflection.\(version).ServerReflection/ServerReflectionInfo"
    return .stream(RPC(path: path, kind: .bidirectional), .anyone, onLearner: true, whileStarting: true) {
      ReflectionCall($0)
    }
  }
}
