// swift-tools-version: 6.2
import PackageDescription

let package = Package(
  name: "counter",
  dependencies: [
    // In a package of your own, give Tern's git URL. Without traits, only swift-collections is fetched.
    .package(name: "tern", path: "../..", traits: [])
  ],
  targets: [
    .executableTarget(
      name: "counter", dependencies: [.product(name: "Raft", package: "tern")], path: "Sources")
  ]
)
