import { kubernetesDigests } from './kubernetes-digests.ts';

/** Published files whose digests are known. An archive has the name of its project. */
export type PublishedName = keyof typeof digests;

/**
 * By version: the sha256 of the file for amd64, then for arm64. For an archive, it is the digest of the archive itself.
 * These are the publishers' files as known on 2026-08-21. Kubespray's `checksums.yml` of that day (commit 46dbdd3) has
 * the same digests. Those of Kubernetes before 1.35 and of etcd 3.5 are only from that file, and from its tags v2.29.1
 * and v2.31.0. Those of Kubernetes 1.37 are from kOps' `k8s-1.37.yaml` (commit 8206ce6).
 * For a new version, add one line.
 */
const digests = {
  ...kubernetesDigests,
  containerd: {
    '2.3.4':
      '9d68969855fbf676cdb8ed758e420fb048d61f984f61de3e53eddfebe484d168 ' +
      'a985fbb7e18fc0362d31a055338f5d7b0e087a3e27f14c70d1c5965399a29f95',
    '2.3.3':
      'ebf6e710056312628eaf6fb4a1c32f0a4ae5f812568321be4029389d66fc7c7c ' +
      '9cc708f13c31588a2fbdbd13553d963356e990d50e9b95a2d6120f4ff2067910',
    '2.3.2':
      '75625e6f6595bb95f3fb9c8123a60534af4a8d9b52d7617065967bcefe71a17a ' +
      '6874adea935300402b7782d63bf58f1bd59a3323d76a9f22f27686001fb8997a',
    '2.3.1':
      '628448bd973610c656c1cbea8e88b32fafd85b23cc1aa4a3372eb7198478c054 ' +
      '46a83603a850f3916ca7c942310daaf82ed17773a85b1d431e92d4a541e46d0d',
    '2.3.0':
      '4cb83e7100a5e73fcb626207d0b5bcfd1294e26aeddfe075dcfb38f375c5f887 ' +
      '06623dc8719b30d06303420f7eae91b0a9ade4e71243a4102f6375e585fb0a42',
    '2.2.7':
      '91cd216ea26a1b8b512219d3f205375c967e7b7de4dae571bc3dd16bfacd34b5 ' +
      '84eb0a161e20ad45465202fa2d6d93b3d9b74666c363e9908706d590a86e2618',
    '2.2.6':
      'f001b58b63206da25aa5accdb2eb1211aec19c28ec418b4d953b87d0c1ee7eb6 ' +
      '0b05746d09e86ac1098a3ecf4bc67d146873d668819aeb8216c39fcf369e8a51',
    '2.2.5':
      'd4031557773a8e969d604b4ee809c64ed3c6cd024d38d521d93984fa17d37b89 ' +
      'ad3f7aec168ebbae8d24c412fdd2e8806d96599757f6032e38997d62a108158a',
    '2.2.4':
      '62e77f6294e432dca5b56ad7e7d6085b5bbb526ebba0a51d832714f9b04cfdfd ' +
      'd0897c8e27c96a7b7d4c73e9b278ea9f559dda619d497d88b323a528bd1412c3',
    '2.2.3':
      'ca26ef5138f17b847bbeeec36d4bf5e002b54d25858197a870c125d57f44d32f ' +
      '2942d72435b18610f7b69c1ddb74f99cef5c549425ff80d3e74f04e5e80db6a4',
    '2.2.2':
      '2c08c99cbde73b3388c6d5da68e0bcaebc70c9174f2b14d785695e4401b3ede0 ' +
      'cb102473d6e353beb604178879d51cc456da0cdf368d9437d8d404ed01baf674',
    '2.2.1':
      'f5d8e90ecb6c1c7e33ecddf8cc268a93b9e5b54e0e850320d765511d76624f41 ' +
      'dac15a0d412a24be8bfe6a40cec8f51829062725169f1e72ac7d120a891ef5b6',
    '2.2.0':
      'b9626a94ab93b00bcbcbf13d98deef972c6fb064690e57940632df54ad39ee71 ' +
      '8805c2123d3b7c7ee2030e9f8fc07a1167d8a3f871d6a7d7ec5d1deb0b51a4a7',
  },
  'containerd-static': {
    // Two public projects pin the one for amd64, and one of them the one for arm64.
    '2.3.6':
      '96eece214bedf3b77d2c2fd04245baaa3de36a1be1d10addf358dca71ae876d2 ' +
      'b188111644bf19c3f482f0f0d4b7b93461a3653e60521289519cc474f5bce511',
    '2.3.4':
      '1d0eccd52471ab75e8d4645b538f73dc635f905cd2be776366eb1036a0089595 ' +
      'ad21f456a69bca9c183a8bde892a7576d5d09ae88b3e376a47bde4a886037ab3',
  },
  runc: {
    '1.4.3':
      'f6ae8efc0fa40079e1475e97cbe9d1bd3f106a28d6af78a11d9f1bd565515e60 ' +
      '633301e2e32f8a5ad54031aab4901eb00308bec677dd15faa2751e8f9dab5ca4',
    '1.4.2':
      'ac8a90f9e225bb9322189937b230cdc5478d5753f0e31e1bda98a5cf06bd9539 ' +
      'ea54032310588e115633aa2f4bba8bf9500257f657e1deca88df5778775138db',
    '1.4.1':
      'b6d50dad89a420cafcdc0eebf4bed132a45b161d5bc1ba4ddd8cc4422d24a983 ' +
      '80d5757c46152c35151621cf394ee08cec881716169d0fdd40f9ce124d3c85f5',
    '1.4.0':
      'c5d4995c5aec204d7e1827d9d9a6b45042602736f7f415f484252e576dcdac28 ' +
      '2adbeed4c751d6f2201c642ed06269ff4370fcc4165abd3f323e19c653716c31',
  },
  'cni-plugins': {
    '1.9.1':
      'b98f74a0f8522f0a83867178729c1aa70f2158f90c45a2ca8fa791db1c76b303 ' +
      '56171987d3947707c3563db2f4001bccaf50fd63468611b9f3cbecb1375ee7ec',
  },
  crictl: {
    '1.36.0':
      '83855e114566a8a8c44c548d515670f51de3a5e1da8b2effb59870e2f10c25a3 ' +
      '68328594ccf780a80ae2b092d9f6ce484eec7cf540c275242e8fd954bfd95332',
    '1.35.0':
      '2e141e5b22cb189c40365a11807d69b76b9b3caced89fac2f4ec879408ce2177 ' +
      '519071de89b64c43e2a1661bb5489c6c3fd5e9e5fcef75e50e542b0c891f1118',
  },
  // Kubespray does not have it. These digests are in several public lists.
  age: {
    '1.3.1':
      'bdc69c09cbdd6cf8b1f333d372a1f58247b3a33146406333e30c0f26e8f51377 ' +
      'c6878a324421b69e3e20b00ba17c04bc5c6dab0030cfe55bf8f68fa8d9e9093a',
  },
  // These too.
  helm: {
    '4.2.4':
      'c306b46f719b0a4da32d0f78ee21bf90ce8d602f15b22ab753f0674d1670a7f3 ' +
      '564de2191b881e9f71b5606b25345821ea1682f06ab90499d3ab22b530176da1',
  },
  etcd: {
    // From Kubespray's `checksums.yml` (commit bd87c7f).
    '3.7.3':
      '5dfa9cc3b3ce3b4b491fbcc2057d3daa166bcc6676f743fcd20f8e5760cb9775 ' +
      'ce4c08f5f43d99f0d1993552ce2906829c0366077a97e5e52529337f151a29fb',
    // Three unrelated public repositories pin both of these. `make test-publishers` compares them with etcd's list.
    '3.7.0':
      'b05cb07f5686dab8f9cdab89986b44f0dd24aaf5c627176aff325e21fa56f9f0 ' +
      'e61a0954fe6a3003ee20f45e773e12e15c58323ea485deb8a55d065170cdafe8',
    '3.6.14':
      'ffe840ff9295808e88cce2794a18a5ac87f12a5203c8314d0bf6aa119b41bac5 ' +
      'fa1b80565ee6fc2df1ae6f57a508b221f3ecc7d591c317c581cd8281b0842b3e',
    '3.6.13':
      'b4928654aed84d90952620c7144555e4186d795e1e7414e65fe0cf6265fd0465 ' +
      '5ab53ff70301fa9d782fa4b59fdfc1fae49ffdf427a0afb3cd313a93449800fc',
    '3.6.12':
      'd2564bb50b58e52fbaf3bde4a9561a1d04e20cdc761f795580e4d615d5d41355 ' +
      '147afc710e164fa342ad8561bcca8903f3913bd9fb9ae0c83c857b1d868189cc',
    '3.6.11':
      '8756f7a4eaf921668a83de0bf13c0f65cae9186a165696e3ae8396afe6f557ed ' +
      '5302f1a6157c34eb0568c75fba9d06da98353576df04399f08645bef634acd2d',
    '3.6.10':
      'ed579fafab5701e3aaa95509969e7bc74776a4ae5269d32e3928408b406456ec ' +
      'e40dc34b7a512b99c651f7700c1014e9b76e02415e2e24365b248966b173524c',
    '3.6.9':
      '633136f13fcadac52e5c0ddcb97912643af6fcb9cb362e75774d0f96f7666396 ' +
      'b51e433724325b66770019c4819d091b8965d2e81c07571a46e0619da1c8ece6',
    '3.6.8':
      'cf9cfe91a4856cb90eed9c99e6aee4b708db2c7888b88a6f116281f04b0ea693 ' +
      '438f56a700d17ce761510a3e63e6fa5c1d587b2dd4d7a22c179c09a649366760',
    '3.6.7':
      'cf8af880c5a01ee5363cefa14a3e0cb7e5308dcf4ed17a6973099c9a7aee5a9a ' +
      'ef5fc443cf7cc5b82738f3c28363704896551900af90a6d622cae740b5644270',
    '3.6.6':
      '887afaa4a99f22d802ccdfbe65730a5e79aa5c9ce2c8799c67e9d804c50ecedb ' +
      '8a15f5427c111ff4692753682374970fb68878401d946c2c28bdad6857db652f',
    '3.6.5':
      '66bad39ed920f6fc15fd74adcb8bfd38ba9a6412f8c7852d09eb11670e88cac3 ' +
      '7010161787077b07de29b15b76825ceacbbcedcb77fe2e6832f509be102cab6b',
    '3.6.4':
      '4d5f3101daa534e45ccaf3eec8d21c19b7222db377bcfd5e5a9144155238c105 ' +
      '323421fa279f4f3d7da4c7f2dfa17d9e49529cb2b4cdf40899a7416bccdde42d',
    '3.6.3':
      '3f3b4aa9785d86322c50b296eebdc7a0a57b27065190154b5858bf6a7512ac10 ' +
      '4b39989093699da7502d1cdd649c412055a2bddd26b3d80ed87d0db31957075c',
    '3.6.2':
      '4b5d55d61e2218fab7c1cc1c00b341c469159ecde8cedd575fa858683f67e9f4 ' +
      '79d0a2488967aa07ecfde79158b1dab458158522f834810c2827eecac4695a31',
    '3.6.1':
      '1324664bfe56d178d1362a57462ca5a7b26a6d2cbe9e1c94b6820e32cb82d673 ' +
      '5f8ed6e314df44128c218decbf0d146cf882583d05c6f6d9023ce905d232aaec',
    '3.6.0':
      '42305b0dcbba7b6fdff0382d0c7b99c42026c88c44847a619ab58cde216725d9 ' +
      '81477b120ef66ff338fe7de63d894e5feec17e6e1f1d98507676832e089d9b58',
    '3.5.33':
      '5025b5b24d81a9616b6e284ccd439b9a3df055ef8fdcdc142af3ec8f6a3b3c95 ' +
      '0764c5c0acef155f4bfa0487791cc5776adef66315bf16ec0653883bfd463a90',
    '3.5.32':
      '83532f9290ee89106c4c9d0467220f65623c1faadaab800d727f7beccce4d7dd ' +
      '89f3ec49bc026c77ab5862c34f0623f09b48ec75e659082c92829669c6e36b3c',
    '3.5.31':
      'e76b75c73b10196dfeb1c52fcdf9f4014e51f3082f65f28fb2e69a7bec1f916b ' +
      '1fc441acb75486c076db0900470b18da61ee529a5d54df7c619dfc12dd13b984',
    '3.5.30':
      'a495115162845640be08c6cda069ff961260dbced53207c5a83b1b006ff2ea8e ' +
      '4d19473d2567a58e1dbf556e0813b91d506666e58d23bfd5370660c67639eb5e',
    '3.5.29':
      '7692f812db0bfeee3a731c45046864cf729e552bad82ce7cb5b507053d033267 ' +
      '10817d916de91fdab373947977682e083f0a1ac7f37650c1b690c2a746e4c269',
    '3.5.28':
      'e11b6fab2ffbf0a1d6ee8f6227594045a19e0974ec779c42b8b5bb1942b2abe0 ' +
      '779a741604d2ff45240b277812f6c300bca71754adfd8de1436a3f2df3a18e67',
    '3.5.27':
      '0aad9a9e4e0817a021e933f9806a2b2960a62f949ad5a3d6436d8886945cb1bc ' +
      '1277309f540c5a0329c428f95455c9f76d24f768c8d28fd2753e891c379053fa',
    '3.5.26':
      '0a682a91201dc8351d507210bc30b021a11e254eab806f03224b51e8fad29abb ' +
      '93ac1667df0e178ea6d152476ce4088df4075604fe4bc7f85f4719e863cd030b',
    '3.5.25':
      '168af82b59772e1811a9af7b358d42f5c6df44e0d9767afb006ecf12c4bbd607 ' +
      '419dce0b679df31cc45201ef2449b7a6a48e9d241af01741957c9ac86a35badc',
    '3.5.24':
      '042497e2ddcee06f22e5d486d81f58affa26b53ee423e2a6aaca3d3ea98c8191 ' +
      'efc01f6b3fbef0f000cb53bcad4845c116d7fdd8769ca39d9c40d2fe4d2e509f',
    '3.5.23':
      '8b50d62d38cb2de005b42227dd14b33f6e01758970f248f9257789ecfaf634c9 ' +
      'd95118595a9556a29775f99c1ef2ee16f6be113df76b7178643a2bfd6a6f37c3',
    '3.5.22':
      '20174ab70a6f3df94da13ecac4610f42c47d25af82426f21c112c2c841ec499a ' +
      '22aca5a253c4a9f2850300b0a1dd209587586ff0e985f5cb1c34e9e5edc07848',
    '3.5.21':
      'adddda4b06718e68671ffabff2f8cee48488ba61ad82900e639d108f2148501c ' +
      '95bf6918623a097c0385b96f139d90248614485e781ec9bee4768dbb6c79c53f',
    '3.5.20':
      '9ac85616fb8c0e45f485074dde0258ca2b7b42f1dd5320821af5a8b66daf7072 ' +
      'f034232e6fb64b0d89c45fd78b8b4c3e9fb8d69605dddddcdebf5d7cd96a1531',
    '3.5.19':
      '16ae742def5f330800590e8d505d72830a3b0b7012e559e6bd76f0bc9864bf42 ' +
      'a786fd2c92c3c0404586ffedf1b318e4944a17aefed1fa6566f5712ddb8359ad',
    '3.5.18':
      '6ddde039a7a506badf34e7edfb38e1ea90e36f05c8cfceba602045df623d86fa ' +
      'c2bcaf465537d6d47c8bb82a69e31f786f32257050e3bca445bc4e63479ec714',
    '3.5.17':
      'eff6ac621d41711085d0f38fab17d8fa3705f6326c3ff11301a1f5a71fc94edd ' +
      '7d717a62520bf39fa1115dfbb1df79479ff74b5eda0914f4132bfa60a48b9549',
    '3.5.16':
      'b414b27a5ad05f7cb01395c447c85d3227e3fb1c176e51757a283b817f645ccc ' +
      '8e68c55e6d72b791a9e98591c755af36f6f55aa9eca63767822cd8a3817fdb23',
    '3.5.15':
      '3f6b48d8c2844699f2b19c1880508ecf63e1489769ed37ebb97495d5cd848a89 ' +
      '5aa28b435edb1f22bf6455f754e16a13e3e4eb1ad8fc7c22ad47aa8e722febf2',
  },
} as const satisfies Readonly<Record<string, Readonly<Record<string, string>>>>;

const ARCHITECTURES: readonly string[] = ['amd64', 'arm64'];

/** Returns the sha256 of the file for Linux on this architecture, or undefined if it is not known. */
export function publishedDigest(name: PublishedName, version: string, architecture: string): string | undefined {
  const versions: Readonly<Record<string, string>> = digests[name];
  return versions[version]?.split(' ')[ARCHITECTURES.indexOf(architecture)];
}

export const versionsWithDigests = (name: PublishedName): readonly string[] => Object.keys(digests[name]);
