/** Runs in which a flawed design violates more than its `breaks`. `npm run counterexamples -- partitioned-log` writes this file. */
import type { Counterexamples } from "#kit"

export const counterexamples: Counterexamples = {
  "acks=leader": {
    "consumed-in-order":
      "sg1.nVPLasMwEPyVRVdbsI-Iyj2E5DtKD3IsStr6gZzc0n8vGy3G5wjEIO2uxAwzH-6s67vn6M-wT9tlntb7mAd_nfwzUa51Syq3q6qWB_87f23aEXWIIIwIFCKCp2kcA_BbRGAJqG5khCS6AxSJJqspu5cyLUueNq6HHY1XKnvdWJlvFN77Mv_kQo225EKPeuamopwocNdQ7A6tWr52sT_aWC3zaj6vZTmRiDQcUClbJ9jDhgJDuqU-rRnsZ0M2FNdiTeuqcX3eub_Pfw6qHn",
    "partitions-are-linearizable":
      "sg1.XZO9DsIgFIVfhbAiCT9K1clRxjpqHGhLlNRYAu3mwxvKFZsufCSHHODknhs2T1WJSdftRaNl27wJo0sJRWqCpavyFdV29DU8SoqiUowhnhaquBsQFcr6Ocm9dv1Vn-uU6Dq_5feW0Rjv7bso2_T0cvOxCUNvAyct_-StIJmSdGY0jYmWJON0JlMAJWnFiTNGOJP8wHZTxBsMdgi8gBL9vBB4AQVwHtv_iELRYmrarOeqeYbvXw0k8V",
    "read-to-the-end":
      "sg1.TZPNCsIwEIRfJeSaBvJjK3ryoC_gVTykbWhFaWIaaQUfXjZZa09fIMvsMOxcqOmrrerP7-3xRNZtg408Oh57y-0Ay70J8QaZ2ZY_XLckx7uhmibCZTlXjnD3HBpaULdRc5hSfOukjPdZLZnRYGbR3dfB3W2QrJGf_FQsU7PWRFOb0TLwBTOZCqlZow5SCCaFljtRvkZaUJQjqIXU5KdFUAupkOkQ_0eH1RmhO-k_l8cLev0C7jL7",
  },
  "offsets=before-effect": {
    "partitions-are-linearizable":
      "sg1.dZTNCsIwEIRfZQl4agObjQ31IOhjiHhI7aaI0tYkB0F8d4kG_7AhMIdZSPIxk61Yp7U3l5PcwGfbRuvjIREK0nqWP-V7udzK09C9KNJCIQLNEUGGc1eDVNUl9kBoEEhXmIKpDFiagyUDXteZcN6fVO04ct_-e9G3oyedKYT0htD44cg-x7RGLDRi-fhTUjGWCmcrVSEWBtPd8zQ8lbJqaG20jQ0M6ZQ08FTKqkWJ5VUMzgVO6RUNu8GzZOd4H8Vtdwc6DNA",
    "read-to-the-end":
      "sg1.VVPLCsIwEPyVJVcbSNIgvQg9-QPeFA-p3WixmJpNaz5f0gZbT8Mu-xiGmQuz59iH42l6Tx_Ypi195MHx8ECOr_R8MD50STNsee_uP-VURaAI-MvFkRXM7cl0Men2J5EZhuXMzEIlFnN-Gu-e6NVBiliLnaJi0y3XbvZYYoVe1lKrSmsxEivYMishX8pYQmuCaQwh5KWMKuPst9VPSS9nLWGqWIPWeeRoLd7CkhYSQBIaza5f2XMK",
  },
  "reset=latest": {
    "partitions-are-linearizable":
      "sg1.i1ZyBIHg4HyfYlcF5NxWkFhUkgkKoWLdxKJUXbTMB5dNTdHNyU-Hh6KRuYWBgYKhoYEBKASLQcnQSKHI2BwajEbIgZZYUJCal0Iw1EDuVdJRSirKz04tMlSA0EZQ2lghJbEkMSmxOFUBpAmkAEIbQWljJR0DnWqlotTi1BJEVqmNBQAwygS",
  },
}
